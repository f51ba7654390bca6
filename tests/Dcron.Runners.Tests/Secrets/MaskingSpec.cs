using System.Text;
using Dcron.Core.Executions;
using Dcron.Core.Work;
using Dcron.Runners.Secrets;
using Dcron.Runners.Tests.Http;

namespace Dcron.Runners.Tests.Secrets;

public sealed class MaskingSpec : IDisposable
{
    // Each letter sequence is too short to be masked alone, so any "zq" in the output is a leak.
    private static readonly string[] Secrets =
    [
        "zq1'zq2''zq3",
        "zq1$zq2`zq3\"zq4\\zq5",
        "zq1 zq2&zq3(zq4)*!#~",
        "zq1\tzq2\nzq3'\e\u0001zq4",
        "zq1äzq2€zq3 '",
        "'zq1 zq2 zq3\\",
    ];

    private readonly ConfiguredNode node = new();

    public void Dispose() => node.Dispose();

    [Theory]
    [InlineData("/bin/sh", "set -x; : \"$S\"; set +x; export -p | grep -A1 ' S='; set | grep -A1 ^S=")]
    [InlineData(
        "/bin/bash",
        "set -x; : \"$S\"; A=$S; set +x; declare -p S; printf '%q\\n' \"$S\" \"${S@Q}\"; echo \"${S@Q}\""
    )]
    [InlineData(
        "/bin/bash",
        "LC_ALL=C; set -x; : \"$S\"; set +x; declare -p S; printf '%q\\n' \"$S\"; env LC_ALL=C printf '%q\\n' \"$S\""
    )]
    public async Task Masks_a_secret_in_every_quoting_style_that_real_shells_print(string shell, string command)
    {
        Assert.SkipUnless(File.Exists(shell), $"needs {shell}");
        foreach (var secret in Secrets)
        {
            node.Variables["DCRON_SECRET_A"] = secret;
            var (reason, output) = await node.RunAsync(
                "",
                new ShellWork
                {
                    Shell = shell,
                    Command = command,
                    Environment = ConfiguredNode.ParsePairs("S=${secret:a}"),
                }
            );

            Assert.Equal("", reason);
            Assert.Contains("***", output, StringComparison.Ordinal);
            Assert.DoesNotContain("zq", output, StringComparison.Ordinal);
        }
    }

    [Fact]
    public void Masks_a_secret_in_nested_quotes_however_the_output_is_chunked()
    {
        Func<string, string>[] quotings =
        [
            text => $"'{text.Replace("'", @"'\''", StringComparison.Ordinal)}'",
            text => $"'{text.Replace("'", "'\"'\"'", StringComparison.Ordinal)}'",
            text => string.Concat(text.Select(c => char.IsLetterOrDigit(c) ? $"{c}" : $"\\{c}")),
        ];
        var random = new Random(1);
        for (var i = 0; i < 200; i++)
        {
            var secret = $"zq{string.Join("zq", random.GetItems("'\"\\$ ;&".ToCharArray(), 4))}zq";
            var text = random.GetItems(quotings, random.Next(3)).Aggregate(secret, (quoted, quote) => quote(quoted));
            var mask = new SecretMask(SecretForms.Generate([secret]));
            var pieces = Encoding
                .UTF8.GetBytes($"<{text}>")
                .Chunk(random.Next(1, 10))
                .SelectMany(piece => mask.MaskChunk(piece).ToArray())
                .ToList();
            Assert.Matches(@"^<\W*\*{3}\W*>$", Encoding.UTF8.GetString([.. pieces, .. mask.Flush()]));
        }
    }

    [Fact]
    public void Does_not_buffer_an_endless_run_of_quotes() =>
        Assert.Equal(
            1001,
            new SecretMask(SecretForms.Generate(["password"]))
                .MaskChunk(Encoding.UTF8.GetBytes("p" + new string('\'', 1000)))
                .Length
        );

    [Theory]
    [InlineData("postgres://shop:hunter2%2Fx@db.example.org/shop", "hunter2/x")]
    [InlineData("amqp://shop:first-one@a,amqp://shop:hunter@2x@db.example.org/", "hunter@2x")]
    [InlineData("https://0123456789abcdefghij@db.example.org/", "0123456789abcdefghij")]
    [InlineData("https://db.example.org/?password=hunter2x&ssl=1", "hunter2x")]
    [InlineData("shop:hunter2x@tcp(db.example.org)/shop", "hunter2x")]
    [InlineData("Bearer hunter2x", "hunter2x")]
    [InlineData("""{"host":"db.example.org","db":{"password":"hunter\u00e42x"}}""", "hunterä2x")]
    [InlineData("""{"auths":{"a":{"url":"redis:\/\/:hunter2x@db.example.org"}}}""", "hunter2x")]
    [InlineData("""{"token_uri": "db.example.org", "private_key": "first line\nhunter2x\n"}""", "hunter2x")]
    [InlineData("HOST=db.example.org\r\nexport DB_PASS=hunter 2x # rotated\r\n", "hunter 2x")]
    [InlineData("HOST=db.example.org\nAPI_KEY='hunter 2x'\n", "hunter 2x")]
    [InlineData("Host=db.example.org;Password=hunter 2x;Pooling=true", "hunter 2x")]
    [InlineData("Host=db.example.org;Password=\"hunter;2x\"", "hunter;2x")]
    [InlineData("Server=db.example.org;PWD={hunter;2}}x};", "hunter;2}x")]
    [InlineData("password=hunter2x host=db.example.org", "hunter2x")]
    [InlineData("host: db.example.org\npassword: hunter2x\n", "hunter2x")]
    [InlineData("hunter/2+x", "hunter%2f2%2bx")]
    public void Masks_the_password_inside_a_secret_and_not_its_host(string secret, string printed) =>
        Assert.Equal(
            "<***> <db.example.org>",
            SecretMask.MaskText(SecretForms.Generate([secret]), $"<{printed}> <db.example.org>")
        );

    [Theory]
    [InlineData("DCRON_INPUT_DB_PASSWORD", "***")]
    [InlineData("DCRON_INPUT_API_KEY", "***")]
    [InlineData("PGPASSWORD", "***")]
    [InlineData("TOKEN_FILE", "some-value")]
    [InlineData("DCRON_INPUT_PARTITION_KEY", "some-value")]
    public async Task Masks_an_input_or_variable_with_a_sensitive_name(string name, string shown) =>
        Assert.Equal(
            ("", shown + "\n"),
            await node.RunAsync(
                "",
                new ShellWork
                {
                    Command = $"echo ${name}",
                    Environment = ConfiguredNode.ParsePairs($"{name}=some-value"),
                }
            )
        );

    [Theory]
    [InlineData("some-value", "***\n")]
    [InlineData("1234", "1234\n\n[the secret 'input:pin' has fewer than 8 characters, and is not masked]\n")]
    [InlineData("", "\n")]
    public async Task Masks_a_secret_input_or_warns_that_it_is_too_short(string value, string shown)
    {
        var given = new RunOverrides(ConfiguredNode.ParsePairs($"DCRON_INPUT_PIN={value}"), [])
        {
            SecretInputs = ["DCRON_INPUT_PIN"],
        };
        var run = Runs.Create(given.Apply(new ShellWork { Command = "echo $DCRON_INPUT_PIN" }));

        var ended = await node.RunAsync(
            node.CreateRules(""),
            run with
            {
                Attempt = run.Attempt with { Request = new RunRequest(false, given.WithSecretsMasked()) },
            }
        );

        Assert.Equal(("", shown), ended);
    }

    [Theory]
    [InlineData("windows-1252", false)]
    [InlineData("windows-1252", true)]
    [InlineData("shift_jis", false)]
    public async Task Masks_a_secret_in_output_of_another_encoding(string encoding, bool marked)
    {
        node.Variables["DCRON_SECRET_A"] = "zq1äzq2€zq3";
        var work = new ShellWork
        {
            Command = "echo \"$S\"",
            Environment = ConfiguredNode.ParsePairs("S=${secret:a}"),
            OutputEncoding = encoding,
            MarkStderr = marked,
        };

        Assert.Equal(("", "***\n"), await node.RunAsync("", work));
    }

    [Fact]
    public async Task Masks_a_secret_in_a_response_with_the_wrong_charset()
    {
        node.Variables["DCRON_SECRET_A"] = "zq1äzq2€zq3";
        await using var server = new OneAnswerServer(
            OneAnswerServer.FormatResponse(
                "<zq1äzq2€zq3>",
                "200 OK",
                "Content-Type: text/plain; charset=iso-8859-1\r\n"
            )
        );

        Assert.EndsWith(
            "<***>",
            (await node.RunAsync("", new HttpWork { Url = server.Url, Body = "${secret:a}" })).Output,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task Verbose_output_shows_only_the_non_sensitive_header_values_of_the_job()
    {
        await using var server = new OneAnswerServer(
            OneAnswerServer.FormatResponse("", "200 OK", "x-signature: hush\r\nServer: mock\r\n")
        );
        var work = new HttpWork
        {
            Url = server.Url,
            Verbose = true,
            Headers = ConfiguredNode.ParsePairs("X-Api-Key=hush", "X-Signature=hush", "Accept=text/plain"),
        };

        var (_, output) = await node.RunAsync("", work);

        Assert.DoesNotContain("hush", output, StringComparison.Ordinal);
        Assert.All(["X-Api-Key: ***\n", "Accept: text/plain\n", "Server: mock\n"], line =>
            Assert.Contains(line, output, StringComparison.Ordinal)
        );
    }
}
