using System.Text;
using CsCheck;
using Dcron.Core.Work;
using Dcron.Runners.Secrets;
using Dcron.Runners.Tests.Http;

namespace Dcron.Runners.Tests.Secrets;

public sealed class JobSecretsSpec : IDisposable
{
    private const string SecretValue = "horse \"battery\"/staple&1",
        SecretReference = "${secret:db-password}";

    private readonly ConfiguredNode node = new();

    public void Dispose() => node.Dispose();

    [Fact]
    public async Task A_process_receives_the_secret_and_its_output_is_masked()
    {
        node.Write("secrets/db-password", SecretValue + "\n");
        var work = Shell("""echo "$S|$1|$(cat)|"'${secret:db-password}' | tee got""") with
        {
            Arguments = ["-p" + SecretReference],
            Stdin = SecretReference,
        };

        Assert.Equal(("", $"***|-p***|***|{SecretReference}\n"), await node.RunAsync("", work));
        Assert.Equal(
            $"{SecretValue}|-p{SecretValue}|{SecretValue}|{SecretReference}\n",
            File.ReadAllText(Path.Combine(node.Data, "got"))
        );
    }

    [Fact]
    public async Task A_server_receives_the_secret_and_the_logged_request_and_response_are_masked()
    {
        node.Write("secrets/db-password", SecretValue);
        await using var server = new OneAnswerServer(OneAnswerServer.FormatResponse($"you said {SecretValue}"));

        var (_, output) = await node.RunAsync(
            "",
            new HttpWork
            {
                Url = server.Url,
                Headers = ConfiguredNode.ParsePairs("X-Key=" + SecretReference),
                Body = SecretReference,
                Verbose = true,
            }
        );

        Assert.Equal((SecretValue, SecretValue), (server.Requests[0].Headers["X-Key"], server.Requests[0].Body));
        Assert.Contains("X-Key: ***\n", output, StringComparison.Ordinal);
        Assert.EndsWith("you said ***", output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Each_request_reads_the_secret_again()
    {
        await using var server = new OneAnswerServer(OneAnswerServer.FormatResponse("ok"));
        var work = new HttpWork { Url = server.Url, Body = SecretReference };
        var rules = node.CreateRules("");
        string[] values = ["first value", "other value"];

        foreach (var value in values)
        {
            node.Write("secrets/db-password", value);
            await node.RunAsync(rules, Runs.Create(work));
        }

        Assert.Equal(values, server.Requests.Select(request => request.Body));
    }

    [Fact]
    public async Task Masks_the_secret_in_a_failure_reason()
    {
        node.Write("secrets/db-password", SecretValue);
        var (reason, _) = await node.RunAsync(
            "",
            new ShellWork
            {
                Arguments = ["nothing"],
                Environment = ConfiguredNode.ParsePairs("PATH=" + SecretReference),
            }
        );
        Assert.EndsWith("(PATH is ***)", reason, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Looks_up_a_secret_in_the_directory_then_credentials_then_environment()
    {
        const string warned = "\n\n[the secret 'db-password' has fewer than 8 characters, and is not masked]\n";
        var echo = Shell("echo $S");
        Assert.StartsWith(
            "not started: node n1 has no secret 'db-password'; write",
            (await node.RunAsync("", echo)).Reason,
            StringComparison.Ordinal
        );
        node.Variables["DCRON_SECRET_DB_PASSWORD"] = "third";
        Assert.Equal(("", "third" + warned), await node.RunAsync("", echo));
        node.Variables["CREDENTIALS_DIRECTORY"] = Path.GetDirectoryName(
            node.Write("credentials/db-password", "second")
        )!;
        Assert.Equal(("", "second" + warned), await node.RunAsync("", echo));
        node.Write("vault/db-password", "first");
        Assert.Equal(("", "first" + warned), await node.RunAsync("secrets-dir = \"DATA/vault\"", echo));
    }

    [Theory]
    [InlineData("EFBBBF61620D0A", "ab")]
    [InlineData("FFFE610062000D000A00", "ab")]
    [InlineData("2061200A", " a ")]
    [InlineData("610A620A", "a\nb\n")]
    public void Reads_a_secret_file_with_a_byte_order_mark_or_trailing_newline(string bytes, string value)
    {
        File.WriteAllBytes(node.Write("secrets/a", ""), Convert.FromHexString(bytes));
        Assert.Equal(value, node.CreateRules("").Secrets.Read("a", Runs.Create(new NoopWork()).Attempt, "n1"));
    }

    [Theory]
    [InlineData(0x61, 0, "is empty")]
    [InlineData(0x0A, 1, "is empty")]
    [InlineData(0xE4, 9, "is no text")]
    [InlineData(0x61, 70_000, "is too long")]
    public async Task Does_not_start_with_an_empty_binary_or_oversized_secret_file(byte each, int count, string why)
    {
        File.WriteAllBytes(node.Write("secrets/db-password", ""), [.. Enumerable.Repeat(each, count)]);
        var (reason, _) = await node.RunAsync("", Shell("true"));
        Assert.StartsWith("not started: the secret 'db-password' on node n1 " + why, reason, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("db-password")]
    [InlineData("\"DB.Password\"")]
    public async Task Restricts_a_secret_by_label_for_any_spelling_of_its_name(string key)
    {
        node.Variables["DCRON_SECRET_DB_PASSWORD"] = SecretValue;
        var rule = $"secrets {{ {key} = [\"team=db\"] }}";

        Assert.Equal(("", "***\n"), await node.RunAsync(rule, Shell("echo $S"), "team=db"));
        var (reason, _) = await node.RunAsync(rule, Shell("echo $S"), "team=web");
        Assert.StartsWith("not allowed on node n1: dcron.executor.secrets.", reason, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Leaves_text_that_is_not_a_secret_reference_unchanged()
    {
        const string script = "${secret:-none} ${secret:0:4} $${HOME} ${secret:../x} ";
        Assert.Equal(
            ("", script + SecretReference),
            await node.RunAsync("", new ShellWork { Command = "cat", Stdin = script + "$" + SecretReference })
        );
    }

    [Theory]
    [InlineData("?p=horse%20%22battery%22%2Fstaple%261&", @"^\?p=\*{3}&$")]
    [InlineData("""["horse \"battery\"/staple&1"]""", @"^..\*{3}..$")]
    [InlineData("2: second line\r\n", @"^2: \*{3}\r\n$")]
    [InlineData("cut: horse \"batt", @"^cut: \*{3}$")]
    [InlineData("a horse", "^a horse$")]
    public void Masks_encoded_multi_line_and_truncated_forms_of_a_secret(string text, string shown) =>
        Assert.Matches(shown, SecretMask.MaskText(SecretForms.Generate([SecretValue, "first\nsecond line\n"]), text));

    [Theory]
    [InlineData("")]
    [InlineData(":")]
    [InlineData("a:")]
    public void Masks_a_secret_at_any_offset_within_base64_encoded_text(string before) =>
        Assert.Matches(
            @"^.{0,3}\*{3}.{0,4}$",
            SecretMask.MaskText(
                SecretForms.Generate([SecretValue]),
                Convert.ToBase64String(Encoding.UTF8.GetBytes(before + SecretValue + "\n"))
            )
        );

    [Fact]
    public void Masking_does_not_depend_on_how_the_output_is_chunked()
    {
        var forms = SecretForms.Generate(["abababab", "ababcdcdä"]);
        Gen.Select(Gen.Int[0, 3].Select(i => new[] { "ab", "abab", "cdcdä", "x" }[i]).Array[0, 30], Gen.Int[1, 12])
            .Seeded()
            .Sample(
                (words, size) =>
                {
                    var text = string.Concat(words);
                    var mask = new SecretMask(forms);
                    var pieces = Encoding
                        .UTF8.GetBytes(text)
                        .Chunk(size)
                        .SelectMany(piece => mask.MaskChunk(piece).ToArray())
                        .ToList();
                    var shown = Encoding.UTF8.GetString([.. pieces, .. mask.Flush()]);

                    Assert.Equal(SecretMask.MaskText(forms, text), shown);
                    Assert.DoesNotMatch("abababab|ababcdcdä", shown);
                    Assert.Equal(text.Count(c => c == 'x'), shown.Count(c => c == 'x'));
                }
            );
    }

    private ShellWork Shell(string command) =>
        new()
        {
            Command = command,
            Environment = ConfiguredNode.ParsePairs("S=" + SecretReference),
            WorkingDirectory = node.Data,
        };
}
