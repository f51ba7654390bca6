using System.Globalization;
using System.Reflection;
using System.Text.RegularExpressions;
using Akka.Configuration;
using Dcron.Core.Executor;
using Dcron.Node.Configuration;
using Dcron.Runners.Platform;

namespace Dcron.Node.Tests.Manual.Generated;

/// <summary>Renders docs/reference/limits.md from LimitsPage.txt. There, <c>{Type.Field}</c> stands for a constant or a
/// static field, <c>{Name}</c> for a derived value, and the suffix <c>:bytes</c> formats a size. The page reads fields
/// by reflection, so that a limit can stay private.</summary>
internal static partial class LimitsPage
{
    // An example, because the number of files that a node has open depends on its roles and store.
    private const int OpenFilesOfNode = 400;

    private static readonly ILookup<string, Type> TypesByName = (
        from project in (string[])["Core", "Runners", "Actors", "Application", "Api"]
        select Assembly.Load($"Dcron.{project}")
    )
        .Append(typeof(ConfigLayers).Assembly)
        .SelectMany(assembly => assembly.GetTypes())
        .ToLookup(type => type.Name);

    public static string Render()
    {
        var derived = DeriveValues();
        var template = Page.Load("tests/Dcron.Node.Tests/Manual/Generated/LimitsPage.txt").Text;
        return Placeholder()
            .Replace(template, found =>
            {
                var name = found.Groups["name"].Value;
                return (derived.GetValueOrDefault(name) ?? ReadField(name)) switch
                {
                    string text => text,
                    TimeSpan duration => FormatDuration(duration),
                    var size when found.Groups["bytes"].Success => FormatSize(ToNumber(size)),
                    var count => FormatCount(ToNumber(count)),
                };
            });
    }

    private static Dictionary<string, object> DeriveValues()
    {
        var commands = ExecutorCapacity.Create(ExecutorCapacity.DefaultSlotLimit, isConfigured: false, reserved: null);
        var requests = commands.RequestPoolCapacity!;
        var slotsPerHost = requests.SlotLimit - requests.GetSlotsHostMustLeaveFree(requests.SlotLimit);
        var otelDefaults = (Dictionary<string, string?>)ReadField("OtlpExport.DefaultOtelVariables");
        var remoting = ConfigurationFactory.FromResource(
            "Akka.Remote.Configuration.Remote.conf",
            typeof(Akka.Remote.IRemoteActorRefProvider).Assembly
        );
        return new()
        {
            ["SlotsPerCommand"] = commands.SlotLimit - commands.GetSlotsJobMustLeaveFree(commands.SlotLimit),
            ["SlotsPerHttpJob"] = slotsPerHost - requests.GetSlotsJobMustLeaveFree(requests.SlotLimit),
            ["SlotsPerHost"] = slotsPerHost,
            ["BurstConnections"] = requests.MaxRecentStarts!.Value,
            ["OpenFilesOfNode"] = OpenFilesOfNode,
            ["OpenFileRows"] = string.Join('\n', ((int[])[1024, 4096, 8192]).Select(RenderOpenFileRow)),
            ["ConnectionRows"] = string.Join('\n', ((int[])[1024, 8192, 524_288]).Select(RenderConnectionRow)),
            ["QueuedSpans"] = ToNumber(otelDefaults["OTEL_BSP_MAX_QUEUE_SIZE"]!),
            ["NodeHandshakeTimeout"] = remoting.GetTimeSpan("akka.remote.dot-netty.tcp.connection-timeout"),
        };
    }

    private static string RenderOpenFileRow(int limit)
    {
        var files = new OpenFiles(limit, OpenFilesOfNode);
        var byDefault = ExecutorCapacity.Create(ExecutorCapacity.DefaultSlotLimit, isConfigured: false, null, files);
        var raised = ExecutorCapacity.Create(maxRunning: limit, isConfigured: true, reserved: null, files);
        long[] cells = [limit, byDefault.SlotLimit, byDefault.RequestPoolCapacity!.SlotLimit, raised.SlotLimit];
        return Markdown.Row([.. cells.Select(FormatCount)]);
    }

    private static string RenderConnectionRow(int limit)
    {
        long[] cells =
        [
            limit,
            ConnectionShares.Http(limit),
            ConnectionShares.Probes(limit),
            ConnectionShares.Handshakes(limit),
            ConnectionShares.Nodes(limit),
            ConnectionShares.CrontabCommand(limit),
        ];
        return Markdown.Row([.. cells.Select(FormatCount)]);
    }

    private static object ReadField(string name)
    {
        const BindingFlags AnyStatic = BindingFlags.Static | BindingFlags.Public | BindingFlags.NonPublic;
        var parts = name.Split('.');
        var fields = TypesByName[parts[0]]
            .Select(type => type.GetField(parts[^1], AnyStatic))
            .OfType<FieldInfo>()
            .ToList();
        Assert.True(fields.Count == 1, $"LimitsPage.txt names {name}, which matches {fields.Count} static fields.");
        return fields[0].GetValue(null)!;
    }

    private static long ToNumber(object value) => Convert.ToInt64(value, CultureInfo.InvariantCulture);

    private static string FormatCount(long count) => count.ToString("N0", CultureInfo.InvariantCulture);

    private static string FormatSize(long bytes) =>
        bytes switch
        {
            _ when bytes % (1 << 30) == 0 => $"{FormatCount(bytes >> 30)} GiB",
            _ when bytes % (1 << 20) == 0 => $"{FormatCount(bytes >> 20)} MiB",
            _ when bytes % (1 << 10) == 0 => $"{FormatCount(bytes >> 10)} KiB",
            >= 1_000_000 => string.Create(CultureInfo.InvariantCulture, $"{bytes / 1e6:0.#} MB"),
            _ => $"{FormatCount(bytes)} bytes",
        };

    private static string FormatDuration(TimeSpan duration)
    {
        (long Ticks, string One, string Many)[] units =
        [
            (TimeSpan.TicksPerDay, "day", "days"),
            (TimeSpan.TicksPerHour, "hour", "hours"),
            (TimeSpan.TicksPerMinute, "minute", "minutes"),
            (TimeSpan.TicksPerSecond, "s", "s"),
            (TimeSpan.TicksPerMillisecond, "ms", "ms"),
        ];
        var (ticks, one, many) = units.First(unit => duration.Ticks % unit.Ticks == 0);
        return $"{FormatCount(duration.Ticks / ticks)} {(duration.Ticks == ticks ? one : many)}";
    }

    [GeneratedRegex(
        @"\{(?<name>[\w.]+)(?<bytes>:bytes)?\}",
        RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 10_000
    )]
    private static partial Regex Placeholder();
}
