using System.Text.Json.Nodes;
using Dcron.Testing.Processes;

namespace Dcron.SystemTests.Packages.Image;

/// <summary>umoci unpacks the image, and checks its digests. It then runs as its configuration says, but for the user.</summary>
public sealed class ImageSpec
{
    [Fact]
    public async Task Runs_jobs_as_any_user_tells_its_health_and_stops_in_order()
    {
        Sandbox.SkipUnlessPossible();
        using var layout = new Scratch(inMemory: true);
        await new Command("tar", "-xf", await Packed.PackageAsync("dcron-*.oci.tar"), "-C", layout.Folder).OutputAsync();
        var image = Read("manifest.json")[0]!;
        var config = Read((string)image["Config"]!)["config"]!;
        var health = string.Join(' ', Texts(config["Healthcheck"]!["Test"]).Skip(1));
        var entry = string.Join(' ', Texts(config["Entrypoint"]));
        Assert.Equal("10001:10001", (string?)config["User"]);

        await using var container = new Sandbox(
            $"umoci raw unpack --image '{layout.Folder}:{image["RepoTags"]![0]}' unpacked; mv unpacked/* .",
            "54321:54321", [$"--chdir={config["WorkingDir"]}", .. Texts(config["Env"])],
            "sh", "-c", $"until [ -e /tmp/go ]; do sleep 0.2; done; exec {entry}");
        await container.FailAsync(health);
        var init = Manual.Blocks("docs/start/installation.md", "sh").Single(block => block.StartsWith("docker load", StringComparison.Ordinal))
            .Split(" init ")[1];
        await container.DoAsync($"{entry} init {init.Split('\n')[0]}\ntouch /tmp/go");
        await container.First.SaysAsync("dcron is ready");
        await container.UntilAsync($"{health}; dcron job list");

        var output = await container.DoAsync("""
            dcron crontab import - <<'END'
            CRON_TZ=Asia/Tokyo
            # dcron: name=look
            0 4 29 2 * id -u; TZ=Asia/Tokyo date -d @0 | awk '{ print $4, $5 }'; openssl verify /usr/share/ca-certificates/mozilla/ISRG_Root_X1.crt
            END
            dcron job run look --follow
            """);
        Assert.Matches("54321\n09:00:00 JST\n.*: OK", output);

        var ended = await container.StopAsync("TERM");
        Assert.True(ended.ExitCode == 0, ended.Said);
        Assert.Matches("dcrond has stopped", ended.Output);

        JsonNode Read(string file) => JsonNode.Parse(File.ReadAllText(layout.PathOf(file)))!;
    }

    private static IEnumerable<string> Texts(JsonNode? list) => list!.AsArray().GetValues<string>();
}
