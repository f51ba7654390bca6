using Dcron.Application.Options;
using Dcron.Runners.Platform;

namespace Dcron.Application.Alerts;

/// <summary>Persists the outage alerts that this node sends itself. After a restart, it neither repeats them nor omits
/// their resolution.</summary>
public sealed partial class OutageState
{
    private static readonly JsonSerializerOptions JsonOptions = new()
    {
        IgnoreReadOnlyProperties = true,
        RespectRequiredConstructorParameters = true,
    };

    private readonly ApplicationOptions options;
    private readonly ILogger log;

    public OutageState(ApplicationOptions options, ILogger<OutageState> log)
    {
        this.options = options;
        this.log = log;
        AlertState = new AlertState(options.NodeName);
        TryFileOperation(() => AlertState.Apply(ReadFile() ?? new()));
        HasUnrecordedChanges = AlertState.Alerts.Count > 0;
    }

    public AlertState AlertState { get; private set; }

    /// <summary>When each outage began. It is kept here because an outage can outlast several host restarts within one
    /// process.</summary>
    internal ClusterAlerts Incidents { get; } = new();

    /// <summary>Whether there are alerts or deliveries that the scheduler has not recorded.</summary>
    public bool HasUnrecordedChanges { get; private set; }

    private string FilePath => Path.Combine(options.DataDir, "outage.json");

    public void ApplyAndSave(AlertEntry entry)
    {
        if (entry.IsEmpty)
            return;
        AlertState.Apply(entry);
        HasUnrecordedChanges = true;
        Save();
    }

    public void MarkRecordedByScheduler()
    {
        HasUnrecordedChanges = false;
        var hasPendingDeliveries = AlertState.Deliveries.Values.Any(delivery => !delivery.IsOver);
        if (hasPendingDeliveries || AlertState.StatesBySubject.Values.Any(watch => !watch.Open.IsEmpty))
            return;
        AlertState = new AlertState(options.NodeName);
        TryFileOperation(() => File.Delete(FilePath));
    }

    private AlertEntry? ReadFile() =>
        File.Exists(FilePath) ? JsonSerializer.Deserialize<AlertEntry>(File.ReadAllBytes(FilePath), JsonOptions) : null;

    private void Save() =>
        TryFileOperation(() =>
        {
            PrivateFile.CreateFolder(options.DataDir);
            PrivateFile.Write(FilePath, JsonSerializer.SerializeToUtf8Bytes(AlertState.Snapshot, JsonOptions));
        });

    // File errors must not block alerts: a full disk may be the very incident to report.
    private void TryFileOperation(Action operation)
    {
        try
        {
            operation();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or JsonException)
        {
            LogStateFileError(log, FilePath, e.Message);
        }
    }

    [LoggerMessage(
        LogLevel.Warning,
        "Cannot use {File}: {Why} Outage alerts are still sent, but a restart may repeat one or lose its resolution"
    )]
    private static partial void LogStateFileError(ILogger log, string file, string why);
}
