using System.Text;
using CsCheck;
using Dcron.Core.Work;
using Dcron.Runners.Secrets;
using Dcron.Runners.Tests.Http;

namespace Dcron.Runners.Tests.Secrets;

public sealed class JobSecretsSpec : IDisposable
{
    private const string Value = "horse \"battery\"/staple&1", Named = "${secret:db-password}";

    private readonly RuledNode node = new();

    public void Dispose() => node.Dispose();

    [Fact]
    public async Task A_process_gets_the_value_and_its_output_does_not_show_it()
    {
        node.Write("secrets/db-password", Value + "\n");
        var work = Shell("""echo "$S|$1|$(cat)|"'${secret:db-password}' | tee got""") with { Arguments = ["-p" + Named], Stdin = Named };

        Assert.Equal(("", $"***|-p***|***|{Named}\n"), await node.RunAsync("", work));
        Assert.Equal($"{Value}|-p{Value}|{Value}|{Named}\n", File.ReadAllText(Path.Combine(node.Data, "got")));
    }

    [Fact]
    public async Task A_server_gets_the_value_and_neither_request_nor_answer_shows_it()
    {
        node.Write("secrets/db-password", Value);
        await using var server = new OneAnswerServer(OneAnswerServer.Answer($"you said {Value}"));

        var (_, output) = await node.RunAsync("", new HttpWork { Url = server.Url, Headers = RuledNode.Map("X-Key=" + Named), Body = Named, Verbose = true });

        Assert.Equal((Value, Value), (server.Seen[0].Headers["X-Key"], server.Seen[0].Body));
        Assert.Contains("X-Key: ***\n", output, StringComparison.Ordinal);
        Assert.EndsWith("you said ***", output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_reason_does_not_show_it()
    {
        node.Write("secrets/db-password", Value);
        var (reason, _) = await node.RunAsync("", new ShellWork { Arguments = ["nothing"], Environment = RuledNode.Map("PATH=" + Named) });
        Assert.EndsWith("(PATH is ***)", reason, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Is_found_in_the_folder_before_the_credentials_before_the_environment()
    {
        const string warned = "\n\n[the secret 'db-password' has fewer than 8 characters, and is not masked]\n";
        var echo = Shell("echo $S");
        Assert.StartsWith("not started: node n1 has no secret 'db-password'; write", (await node.RunAsync("", echo)).Reason, StringComparison.Ordinal);
        node.Variables["DCRON_SECRET_DB_PASSWORD"] = "third";
        Assert.Equal(("", "third" + warned), await node.RunAsync("", echo));
        node.Variables["CREDENTIALS_DIRECTORY"] = Path.GetDirectoryName(node.Write("credentials/db-password", "second"))!;
        Assert.Equal(("", "second" + warned), await node.RunAsync("", echo));
        node.Write("vault/db-password", "first");
        Assert.Equal(("", "first" + warned), await node.RunAsync("secrets-dir = \"DATA/vault\"", echo));
    }

    [Theory]
    [InlineData("EFBBBF61620D0A", "ab")]
    [InlineData("FFFE610062000D000A00", "ab")]
    [InlineData("2061200A", " a ")]
    [InlineData("610A620A", "a\nb\n")]
    public void Reads_a_file_as_editors_write_it(string bytes, string value)
    {
        File.WriteAllBytes(node.Write("secrets/a", ""), Convert.FromHexString(bytes));
        Assert.Equal(value, node.Rules("").Secrets.Read("a", Runs.Of(new NoopWork()).Attempt, "n1"));
    }

    [Theory]
    [InlineData(0x61, 0, "is empty")]
    [InlineData(0x0A, 1, "is empty")]
    [InlineData(0xE4, 9, "is no text")]
    [InlineData(0x61, 70_000, "is too long")]
    public async Task Starts_nothing_with_a_file_that_holds_no_secret(byte each, int count, string why)
    {
        File.WriteAllBytes(node.Write("secrets/db-password", ""), [.. Enumerable.Repeat(each, count)]);
        var (reason, _) = await node.RunAsync("", Shell("true"));
        Assert.StartsWith("not started: the secret 'db-password' on node n1 " + why, reason, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("db-password")]
    [InlineData("\"DB.Password\"")]
    public async Task Is_for_jobs_with_its_labels_however_it_is_spelled(string key)
    {
        node.Variables["DCRON_SECRET_DB_PASSWORD"] = Value;
        var rule = $"secrets {{ {key} = [\"team=db\"] }}";

        Assert.Equal(("", "***\n"), await node.RunAsync(rule, Shell("echo $S"), "team=db"));
        var (reason, _) = await node.RunAsync(rule, Shell("echo $S"), "team=web");
        Assert.StartsWith("not allowed on node n1: dcron.executor.secrets.", reason, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Leaves_alone_what_names_no_secret()
    {
        const string script = "${secret:-none} ${secret:0:4} $${HOME} ${secret:../x} ";
        Assert.Equal(("", script + Named), await node.RunAsync("", new ShellWork { Command = "cat", Stdin = script + "$" + Named }));
    }

    [Theory]
    [InlineData("?p=horse%20%22battery%22%2Fstaple%261&", @"^\?p=\*{3}&$")]
    [InlineData("""["horse \"battery\"/staple&1"]""", @"^..\*{3}..$")]
    [InlineData("2: second line\r\n", @"^2: \*{3}\r\n$")]
    [InlineData("cut: horse \"batt", @"^cut: \*{3}$")]
    [InlineData("a horse", "^a horse$")]
    public void Masks_other_forms(string text, string shown) => Assert.Matches(shown, SecretMask.Hide(SecretForms.Of([Value, "first\nsecond line\n"]), text));

    [Theory]
    [InlineData("")]
    [InlineData(":")]
    [InlineData("a:")]
    public void Masks_base64_wherever_the_secret_begins(string before) => Assert.Matches(
        @"^.{0,3}\*{3}.{0,4}$", SecretMask.Hide(SecretForms.Of([Value]), Convert.ToBase64String(Encoding.UTF8.GetBytes(before + Value + "\n"))));

    [Fact]
    public void Masks_the_same_however_the_output_is_cut_into_pieces()
    {
        var forms = SecretForms.Of(["abababab", "ababcdcdä"]);
        Gen.Select(Gen.Int[0, 3].Select(i => new[] { "ab", "abab", "cdcdä", "x" }[i]).Array[0, 30], Gen.Int[1, 12]).Seeded().Sample((words, size) =>
        {
            var (text, mask) = (string.Concat(words), new SecretMask(forms));
            var pieces = Encoding.UTF8.GetBytes(text).Chunk(size).SelectMany(piece => mask.Pass(piece).ToArray()).ToList();
            var shown = Encoding.UTF8.GetString([.. pieces, .. mask.End()]);

            Assert.Equal(SecretMask.Hide(forms, text), shown);
            Assert.DoesNotMatch("abababab|ababcdcdä", shown);
            Assert.Equal(text.Count(c => c == 'x'), shown.Count(c => c == 'x'));
        });
    }

    private ShellWork Shell(string command) => new() { Command = command, Environment = RuledNode.Map("S=" + Named), WorkingDirectory = node.Data };
}
