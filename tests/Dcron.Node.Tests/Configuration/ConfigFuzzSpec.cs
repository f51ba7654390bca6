using Dcron.Actors.Executor;
using Dcron.Actors.Settings;
using Dcron.Node.Configuration;
using Dcron.Node.Hocon;

namespace Dcron.Node.Tests.Configuration;

/// <summary>A configuration is either accepted and usable, or rejected with an error message.</summary>
public sealed class ConfigFuzzSpec : IDisposable
{
    private static readonly string[] Files =
    [
        """
            dcron.node { name = a, tags { dc = eu }, drain-timeout = 90s }
            dcron.executor.inherit-environment = ${dcron.executor.inherit-environment} [HOME, "LC_*"] // remark
            dcron.executor { output-limit = 1MiB, allow.kinds += shell, allow-by-label { "team=web" { users = [web] } }, limits.cpu-time = 1h }
            dcron.limits { cluster = 5, labels { "pool=db" = ${dcron.limits.cluster} } }
            """,
        """"
            dcron.alerts {
              smtp { host = mail, port = 25, from = "d@example.org", user = d, password = "p\u00e4\"" } # remark
              channels.ops { type = http, url = "http://127.0.0.1:1/a", headers = ["A: b"], body = """{"t": "{{ js .Title }}"}""", repeat = 4h }
              channels.pager = ${dcron.alerts.channels.ops} { jobs = ["a-*"], quiet-hours = "22:00-07:00", timezone = "Europe/Berlin", max-size = 2kB }
              letters.morning { at = "07:30", to = ["o@example.org"] }
            }
            """",
        """
            include "single.conf"
            dcron.http { port : 8081, public-url = "https://cron.example.org/x", proxies = ["10.0.0.0/8"] }
            dcron.history { max-age = 30d, sql.max-size = 1GiB }
            dcron.scheduler { arm-ahead = 1.5m, partitions = 4 }
            akka.cluster.roles = [scheduler, executor]
            """,
    ];

    private readonly TestConfigLoader loading = new TestConfigLoader()
        .WithConfig("single.conf")
        .WithFile("node.conf", "");

    public static TheoryData<string> Parsers => ["syntax", "settings"];

    public void Dispose() => loading.Dispose();

    [Theory]
    [InlineData("syntax", 5000)]
    [InlineData("settings", 400)]
    public Task Survives_fuzzing(string parser, int inputs) => CreateFuzzer(parser).RunAsync(inputs);

    [Theory(Explicit = true), MemberData(nameof(Parsers))]
    public Task Survives_fuzzing_for_longer(string parser) => CreateFuzzer(parser).ExploreAsync(Parsers.Count);

    [Theory]
    [InlineData("dcron.alerts.channels.pager")]
    [InlineData("dcron.a")]
    public void A_section_that_keeps_copying_itself_is_refused_within_the_memory_bound(string key)
    {
        Assert.True(Load(Files[1]));
        var before = GC.GetAllocatedBytesForCurrentThread();

        Assert.False(Load(Files[1] + string.Concat(Enumerable.Repeat($"\n{key} = ${{dcron}}", 30))));

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, Fuzzer.MaxAllocatedBytes);
    }

    [Theory]
    [InlineData("dcron.executor { allow = 1MiB, allow.kinds += shell }")]
    [InlineData("a = 1, a.b += c")]
    [InlineData("a.b = 1, c = ${a}")]
    [InlineData("a.b.c = 1, a.b = 1, d = ${a}")]
    [InlineData("a.b {}, a.b.c = 1, d = ${a}")]
    [InlineData("a.k# = 1, b = ${a}")]
    [InlineData("a.k# = 1, b# = ${a}")]
    [InlineData("a += b")]
    public void Many_substitutions_of_small_settings_are_refused_within_the_memory_bound(string line)
    {
        var text = string.Join(
            '\n',
            Enumerable.Range(0, 1024).Select(number => line.Replace("#", $"{number}", StringComparison.Ordinal))
        );
        var before = GC.GetAllocatedBytesForCurrentThread();

        var refusal = Assert.Throws<ConfigException>(() => HoconFile.ParseText(text, "node.conf"));

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, Fuzzer.MaxAllocatedBytes);
        Assert.Contains("too many or too large", refusal.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("99999999d")]
    [InlineData("9999999d")]
    [InlineData("99999999999999999999999999999999s")]
    public void A_huge_value_in_any_duration_setting_causes_no_overflow(string huge)
    {
        var durations = ConfigLayers
            .LoadReferenceDefaults()
            .Where(setting => Quantity.ParseDuration(setting.Text ?? "") > TimeSpan.Zero)
            .ToList();

        Assert.NotEmpty(durations);
        Assert.All(durations, setting => Load($"{setting.Path} = {huge}"));
    }

    private Fuzzer CreateFuzzer(string parser) => Fuzzer.ForText(Files, parser == "syntax" ? Parse : Load);

    // Akka parses the printed settings, so every accepted input must survive a round trip.
    private static bool Parse(string text) =>
        IsAccepted(() =>
        {
            var printed = new Settings(
                HoconFile.ParseText("dcron.executor.inherit-environment = []\n" + text, "node.conf")
            ).ToHocon();
            Assert.Equal(printed, new Settings(HoconFile.ParseText(printed, "printed")).ToHocon());
        });

    private bool Load(string text) =>
        IsAccepted(() =>
        {
            var config = loading.Write("node.conf", text).Load();
            DcronSettings.FromConfig(config.Hocon);
            RunnerSettings.Read(config.Hocon);
        });

    private static bool IsAccepted(Action read)
    {
        try
        {
            read();
            return true;
        }
        catch (ConfigException)
        {
            return false;
        }
    }
}
