using Dcron.Actors.Protocol;

namespace Dcron.Actors.Stores;

/// <summary>Describes the failures of a journal stream. Only damage has a remedy of its own.</summary>
internal static class StreamProblems
{
    /// <param name="entry">The entry that could not be applied, if it was decoded.</param>
    public static SchedulerProblem ForRead(string stream, FindingCode code, Exception cause, object? entry)
    {
        var isDamaged =
            entry is not (null or TermEntered or RecoveryCompleted)
            || GetCauses(cause)
                .Any(e =>
                    e
                        is SerializationException
                            or InvalidDataException
                            or Google.Protobuf.InvalidProtocolBufferException
                );
        var remedy =
            stream == StoredStreams.Alerts
                ? "Run 'dcrond store reset-alerts' on a scheduler node. It discards the firing alerts and the silences."
                : "Restore the store from a backup, as docs/operate/disaster-recovery.md describes. A restart does not help.";
        return new(code.Name, $"Cannot read the journal stream '{stream}': {Quote(cause)}", isDamaged ? remedy : "");
    }

    public static SchedulerProblem ForWrite(string stream, FindingCode code, Exception cause) =>
        new(code.Name, $"Cannot write the journal stream '{stream}': {Quote(cause)}", "");

    public static SchedulerProblem ForDamagedSnapshot(string stream) =>
        new(
            FindingCode.SnapshotDamaged.Name,
            $"The latest snapshot of the stream '{stream}' was damaged, and older data replaced it without loss",
            "Check the store's disk."
        );

    // Not a failure, because a release before 0.5.0 that kept writing to an emptied store left such streams.
    public static SchedulerProblem ForMissingSnapshot(string stream) =>
        new(
            FindingCode.SnapshotMissing.Name,
            $"The stream '{stream}' lacks its first entries and their snapshot, so older data is lost",
            "Restore the whole store from a backup. If nothing is missing, close this alert."
        );

    public static SchedulerProblem ForMissingGapCheck(Exception cause) =>
        new(
            FindingCode.GapCheckMissing.Name,
            $"Cannot create the journal's trigger dcron_no_gap, so a store rollback may go unnoticed: {Quote(cause)}",
            "Make this node's database role the owner of the table 'journal', and let it create functions in that schema."
        );

    public static bool IsOutage(Exception cause) =>
        GetCauses(cause)
            .Any(e =>
                e
                    is TimeoutException
                        or SocketException
                        or Akka.Pattern.OpenCircuitException
                        or System.Data.Common.DbException { IsTransient: true }
            );

    private static IEnumerable<Exception> GetCauses(Exception? e) =>
        e is null ? [] : [e, .. GetCauses(e.InnerException)];

    private static string Quote(Exception cause) =>
        NodeProblems.TruncateAndSanitize(Redaction.RedactText(cause.GetBaseException().Message));
}
