using System.Text;
using System.Text.Json;
using Dcron.Core.Channels;
using Dcron.Node.Configuration;
using Dcron.Node.Hocon;
using Dcron.Testing.Processes;

namespace Dcron.SystemTests.Configuration;

/// <summary>Plants a marker in every secret setting and field, breaks the input in many ways, and searches every output
/// for the marker.</summary>
public sealed class SecretMarkerSpec : IDisposable
{
    private const string Marker = "hunter2";

    private static readonly string[] Values =
    [
        "hunter2",
        "https://ada:hunter2@127.0.0.1:99999/hunter2",
        "hunter2: a\nhunter2",
        "{{\"k\":\"hunter2\"}}",
    ];

    // In these configuration lines, K is replaced with the setting's key and V with its quoted value.
    private static readonly string[] LineTemplates =
    [
        "K = V",
        "K = [V, V]",
        "K { a = V }",
        "K = V, owners = ops@example.org",
        "K V",
        "K == V",
        "Ktypo = V",
        "K = V }",
        "K = [V",
        "K = [{ a = V }]",
        "K = V [V]",
        "K = ${K} V",
        "K += V",
        "K = \"hunter2",
        "K = hunter2\"",
        "K = hunter2!",
        "K = a:hunter2",
        "K = a,hunter2",
        "K = \"\\hunter2\"",
        "K = \"\"\"hunter2",
        "K = ${hunter2}",
        "K = ${?hunter2}",
        "K = a${hunter2",
        "K = [hunter2*]",
        "K =\nhunter2 hunter2:",
        "K = \u201Chunter2\u201D@",
        "dcron.http.port = V",
    ];

    private static readonly string[] WorkTemplates =
    [
        """{"kind": "shell", "command": "true", "environment": {"PASSWORD": V}}""",
        """{"kind": "shell", "command": "true", "environment": V}""",
        """{"kind": "shell", "command": "true", "stdin": V}""",
        """{"kind": "http", "url": "http://127.0.0.1:1/", "headers": {"Authorization": V}}""",
        """{"kind": "http", "url": "http://127.0.0.1:1/", "headers": V}""",
        """{"kind": "http", "url": "http://127.0.0.1:1/", "body": V}""",
        """{"kind": "nats", "password": V, "token": V, "credentials": V, "nkeySeed": V}""",
    ];

    private readonly TestConfigLoader loading = new TestConfigLoader()
        .WithConfig("single.conf")
        .WithFile("node.conf", "");
    private readonly List<(string Input, string Output)> outputs = [];

    public void Dispose() => loading.Dispose();

    [Fact]
    public async Task Credentials_never_appear_in_errors_logs_records_or_responses()
    {
        var ports = FreePorts.Next(2);
        loading.Set(
            $"dcron.data-dir={loading.Folder}/data",
            $"dcron.http.port={ports[0]}",
            $"akka.remote.dot-netty.tcp.port={ports[1]}"
        );
        loading.Set("dcron.audit.mode=on");
        await using var node = new InProcessNode(loading.Load(), loading.Load);
        await node.UntilReadyAsync();
        using var http = new HttpClient { BaseAddress = new Uri($"http://127.0.0.1:{ports[0]}") };

        foreach (var (index, key) in SecretKeys().Index())
            BreakSetting(node, key, index);
        await Until.TrueAsync("the API has the error", async () =>
            (await http.GetStringAsync("/api/nodes")).Contains("node.conf", StringComparison.Ordinal)
        );
        foreach (var value in Values)
            await BreakFieldsAsync(http, value);
        foreach (var path in new[] { "/api/nodes", "/api/findings", "/api/audit", "/api/channels" })
            outputs.Add((path, await http.GetStringAsync(path)));
        outputs.AddRange(node.CombinedOutput.Split('\n').Select(line => ("the log", line)));

        var leaks = outputs
            .Where(one => one.Output.Contains(Marker, StringComparison.OrdinalIgnoreCase))
            .Select(one => $"{one.Input} => {one.Output}");
        Assert.True(!leaks.Any(), string.Join('\n', leaks));
    }

    private static IEnumerable<string> SecretKeys() =>
        ConfigLayers
            .LoadReferenceDefaults()
            .Select(setting => setting.Path)
            .Concat(
                ChannelField
                    .All.Where(field => field is { IsCredential: true, ConfigurationKey: not "smtp.user" })
                    .Select(field => $"dcron.alerts.channels.ops.{field.ConfigurationKey}")
            )
            .Where(key => Secrets.MaskSecrets(new Setting(key, Marker, null, "")).Text != Marker);

    private void BreakSetting(InProcessNode node, string key, int turn)
    {
        var type =
            $"dcron.alerts.channels.ops.type = {(key.Contains("smtp", StringComparison.Ordinal) ? "email" : "http")}\n";
        // The value only matters in lines that parse. The other lines get a single value, which rotates by key.
        var lines = LineTemplates.SelectMany(
            (line, index) =>
                (index < 2 ? Values : [Values[turn % Values.Length]]).Select(value =>
                    line.Replace("K", key, StringComparison.Ordinal)
                        .Replace("V", JsonSerializer.Serialize(value), StringComparison.Ordinal)
                )
        );
        foreach (var line in lines)
        {
            loading.Write("node.conf", key.Contains("channels", StringComparison.Ordinal) ? type + line : line);
            node.Reload();
        }

        File.WriteAllBytes(
            Path.Combine(loading.Folder, "node.conf"),
            Encoding.Latin1.GetBytes($"{key} = \"grün-{Marker}\"")
        );
        node.Reload();
        foreach (
            var option in new[]
            {
                $"{key}=[{Marker}",
                $"{key}=\"{Marker}",
                $"{key}=[\"{Marker}\" x:]",
                $"{key} {Marker}",
                $"{key}:{Marker}",
            }
        )
        {
            using var other = new TestConfigLoader().Set(option);
            outputs.Add((option, Record.Exception(other.Load)?.Message ?? ""));
        }
    }

    private async Task BreakFieldsAsync(HttpClient http, string value)
    {
        var quoted = JsonSerializer.Serialize(value);
        string[] forms = [quoted, $"[{quoted}]", $"{{\"a\": {quoted}}}", quoted[..^1]];
        foreach (
            var form in value == Marker
                ? [.. forms, .. "*!&@%'|".Select(sign => sign + Marker), Marker, $"\"\\{Marker}\""]
                : forms
        )
        {
            foreach (var work in WorkTemplates)
            {
                var document =
                    $$"""{"name": "a", "schedule": "never", "work": {{work.Replace("V", form, StringComparison.Ordinal)}} }""";
                await SendAsync(http, "/api/jobs/a", document);
                await RunAsync(http, $"# YAML\n{document}", "job", "apply", "-f", "-");
            }

            await SendAsync(
                http,
                "/v1/jobs/a",
                $$"""{"name": "a", "executor": "http", "executor_config": {"headers": {{form}} } }"""
            );
            foreach (var field in new[] { "url", "headers", "secret", "body" })
                await SendAsync(http, "/api/channels/a", $$"""{"type": "http", "{{field}}": {{form}} }""");
        }

        foreach (var key in ChannelField.All.Where(field => field.IsCredential).Select(field => field.ConfigurationKey))
        {
            string[][] calls =
            [
                [$"{key}={value}"],
                [$"--{key}={value}"],
                ["--from-file", $"{key}={value}"],
                [$"{key}x={value}"],
                [$"{key}:{value}"],
            ];
            foreach (var call in calls)
                await RunAsync(http, "", ["channel", "set", "a", "type=http", .. call]);
        }
    }

    private async Task SendAsync(HttpClient http, string path, string body)
    {
        using var content = new StringContent(body, Encoding.UTF8, "application/json");
        using var response = await http.PutAsync(path, content);
        outputs.Add(($"{path} {body}", await response.Content.ReadAsStringAsync()));
    }

    private async Task RunAsync(HttpClient http, string input, params string[] arguments)
    {
        var run = await CliRun.RunAsync(arguments, input, $"{http.BaseAddress}");
        outputs.Add(($"{string.Join(' ', arguments)} {input}", run.Out + run.Error));
    }
}
