using System.Collections.Frozen;
using Google.Protobuf;

namespace Dcron.Actors.Wire;

/// <summary>A type that may be sent between nodes or persisted, with its manifest and serializers.</summary>
internal sealed record WireType(
    string Manifest,
    Type Type,
    Func<object, byte[]> Serialize,
    Func<byte[], object> Deserialize
)
{
    public static bool IsMalformedDataError(Exception e) =>
        e is Google.Protobuf.InvalidProtocolBufferException or System.Runtime.Serialization.SerializationException;
}

/// <summary>Every type that may be sent between nodes or persisted. All others are rejected. Never change a manifest or
/// reuse it for another type. Job events, orders, reports and updates are sent only inside their batches.</summary>
internal static class WireTable
{
    public static readonly ImmutableArray<WireType> Rows = ListRows();

    public static readonly FrozenDictionary<Type, WireType> ByType = Rows.ToFrozenDictionary(row => row.Type);

    public static readonly FrozenDictionary<string, WireType> ByManifest = Rows.ToFrozenDictionary(row => row.Manifest);

    // The rows are built in a method, not in a field initializer. With analyzers enabled, the compiler binds an
    // initializer again for each row, which takes over a minute.
    private static ImmutableArray<WireType> ListRows() =>
        [
            // The journal and its snapshots.
            Journal.PartitionEntries.CreateEventsWireType("pe"),
            Journal.PartitionEntries.CreateSnapshotWireType("ps"),
            CreateRow("ks", WireMapper.ToProto, Proto.KeeperSnapshot.Parser, WireMapper.ToCore),
            CreateRow("te", WireMapper.ToProto, Proto.TermEntered.Parser, WireMapper.ToCore),
            CreateRow("tb", WireMapper.ToProto, Proto.TermBegan.Parser, WireMapper.ToCore),
            CreateRow("cc", WireMapper.ToProto, Proto.ClusterCreated.Parser, WireMapper.ToCore),
            CreateRow("ss", WireMapper.ToProto, Proto.SchedulerSnapshot.Parser, WireMapper.ToCore),
            CreateRow("pn", WireMapper.ToProto, Proto.ParentsNoted.Parser, WireMapper.ToCore),
            CreateRow("js", WireMapper.ToProto, Proto.JobState.Parser, WireMapper.ToCore),
            CreateRow("jd", WireMapper.ToProto, Proto.JobDefinition.Parser, WireMapper.ToCore),
            // Scheduler and executor.
            CreateRow("he", WireMapper.ToProto, Proto.Hello.Parser, WireMapper.ToCore),
            CreateRow("lr", WireMapper.ToProto, Proto.LedgerReport.Parser, WireMapper.ToCore),
            CreateRow("ob", WireMapper.ToProto, Proto.OrderBatch.Parser, WireMapper.ToCore),
            CreateRow("ot", WireMapper.ToProto, Proto.OrdersTaken.Parser, WireMapper.ToCore),
            CreateRow("rb", WireMapper.ToProto, Proto.ReportBatch.Parser, WireMapper.ToCore),
            CreateRow("pr", WireMapper.ToProto, Proto.PulseRequest.Parser, WireMapper.ToCore),
            CreateRow("dn", WireMapper.ToProto, Proto.DrainNotice.Parser, WireMapper.ToCore),
            CreateRow("ctr", WireMapper.ToProto, Proto.CrontabReport.Parser, WireMapper.ToCore),
            CreateRow("cto", WireMapper.ToProto, Proto.CrontabOrders.Parser, WireMapper.ToCore),
            CreateRow("pu", WireMapper.ToProto, Proto.Pulse.Parser, WireMapper.ToCore),
            // Between crash detectors.
            CreateRow("cw", WireMapper.ToProto, Proto.PortRefused.Parser, WireMapper.ToCore),
            // Scheduler to watchdogs.
            CreateRow("sb", WireMapper.ToProto, Proto.SchedulerBeat.Parser, WireMapper.ToCore),
            // History.
            Ends.RecordBatches.CreateWireType("ra"),
            CreateRow("ar", WireMapper.ToProto, Proto.AttemptsRecorded.Parser, WireMapper.ToCore),
            CreateRow("rs", WireMapper.ToProto, Proto.RecordFromScheduler.Parser, WireMapper.ToCore),
            CreateRow("sr", WireMapper.ToProto, Proto.SchedulerRecorded.Parser, WireMapper.ToCore),
            CreateRow("rat", WireMapper.ToProto, Proto.AttemptRecord.Parser, WireMapper.ToCore),
            CreateRow("rsk", WireMapper.ToProto, Proto.SkipRecord.Parser, WireMapper.ToCore),
            CreateRow("le", WireMapper.ToProto, Proto.ListExecutions.Parser, WireMapper.ToCore),
            CreateRow("el", WireMapper.ToProto, Proto.ExecutionsListed.Parser, WireMapper.ToCore),
            CreateRow("xs", WireMapper.ToProto, Proto.SearchExecutions.Parser, WireMapper.ToCore),
            CreateRow("xc", WireMapper.ToProto, Proto.ReadChart.Parser, WireMapper.ToCore),
            CreateRow("xd", WireMapper.ToProto, Proto.ChartRead.Parser, WireMapper.ToCore),
            CreateRow("fe", WireMapper.ToProto, Proto.FindExecution.Parser, WireMapper.ToCore),
            CreateRow("ef", WireMapper.ToProto, Proto.ExecutionFound.Parser, WireMapper.ToCore),
            CreateRow("rr", WireMapper.ToProto, Proto.ReadRange.Parser, WireMapper.ToCore),
            CreateRow("rd", WireMapper.ToProto, Proto.RangeRead.Parser, WireMapper.ToCore),
            CreateRow("hsq", WireMapper.ToProto, Proto.ReadSummary.Parser, WireMapper.ToCore),
            CreateRow("hsa", WireMapper.ToProto, Proto.SummaryRead.Parser, WireMapper.ToCore),
            CreateRow("hde", WireMapper.ToProto, Proto.DeleteHistory.Parser, WireMapper.ToCore),
            CreateRow("hdo", WireMapper.ToProto, Proto.DeleteOutput.Parser, WireMapper.ToCore),
            CreateRow("hod", WireMapper.ToProto, Proto.OutputDeleted.Parser, WireMapper.ToCore),
            CreateRow("hdd", WireMapper.ToProto, Proto.HistoryDeleted.Parser, WireMapper.ToCore),
            CreateRow("hf", WireMapper.ToProto, Proto.HistoryFailed.Parser, WireMapper.ToCore),
            CreateRow("hha", WireMapper.ToProto, Proto.AskHistoryHealth.Parser, WireMapper.ToCore),
            CreateRow("hhh", WireMapper.ToProto, Proto.HistoryHealth.Parser, WireMapper.ToCore),
            // Live output.
            CreateRow("oq", WireMapper.ToProto, Proto.AskOutput.Parser, WireMapper.ToCore),
            CreateRow("oa", WireMapper.ToProto, Proto.OutputRead.Parser, WireMapper.ToCore),
            // Commands and replies.
            CreateRow("cp", WireMapper.ToProto, Proto.PutJob.Parser, WireMapper.ToCore),
            CreateRow("cd", WireMapper.ToProto, Proto.DeleteJob.Parser, WireMapper.ToCore),
            CreateRow("ch", WireMapper.ToProto, Proto.PauseJob.Parser, WireMapper.ToCore),
            CreateRow("cr", WireMapper.ToProto, Proto.ResumeJob.Parser, WireMapper.ToCore),
            CreateRow("cx", WireMapper.ToProto, Proto.RunJob.Parser, WireMapper.ToCore),
            CreateRow("cms", WireMapper.ToProto, Proto.MarkSucceeded.Parser, WireMapper.ToCore),
            CreateRow("ck", WireMapper.ToProto, Proto.KillExecution.Parser, WireMapper.ToCore),
            CreateRow("rk", WireMapper.ToProto, Proto.KillAccepted.Parser, WireMapper.ToCore),
            CreateRow("cbf", WireMapper.ToProto, Proto.BackfillJob.Parser, WireMapper.ToCore),
            CreateRow("cbc", WireMapper.ToProto, Proto.CancelBackfill.Parser, WireMapper.ToCore),
            CreateRow("crt", WireMapper.ToProto, Proto.RestartTally.Parser, WireMapper.ToCore),
            CreateRow("crc", WireMapper.ToProto, Proto.ResetClock.Parser, WireMapper.ToCore),
            CreateRow("rc", WireMapper.ToProto, Proto.Accepted.Parser, WireMapper.ToCore),
            CreateRow("rx", WireMapper.ToProto, Proto.RunAccepted.Parser, WireMapper.ToCore),
            CreateRow("rn", WireMapper.ToProto, Proto.NotFound.Parser, WireMapper.ToCore),
            CreateRow("rf", WireMapper.ToProto, Proto.Refused.Parser, WireMapper.ToCore),
            CreateRow("jx", WireMapper.ToProto, Proto.JobDiffers.Parser, WireMapper.ToCore),
            // Label and global pauses.
            CreateRow("plr", WireMapper.ToProto, Proto.PauseRules.Parser, WireMapper.ToCore),
            CreateRow("pls", WireMapper.ToProto, Proto.SetPause.Parser, WireMapper.ToCore),
            CreateRow("pll", WireMapper.ToProto, Proto.LiftPause.Parser, WireMapper.ToCore),
            CreateRow("pla", WireMapper.ToProto, Proto.PauseAnswer.Parser, WireMapper.ToCore),
            // Drains, and a node's attempts.
            CreateRow("nl", WireMapper.ToProto, Proto.Drains.Parser, WireMapper.ToCore),
            CreateRow("nd", WireMapper.ToProto, Proto.DrainNode.Parser, WireMapper.ToCore),
            CreateRow("nu", WireMapper.ToProto, Proto.UndrainNode.Parser, WireMapper.ToCore),
            CreateRow("na", WireMapper.ToProto, Proto.DrainAnswer.Parser, WireMapper.ToCore),
            CreateRow("nq", WireMapper.ToProto, Proto.AskAttempts.Parser, WireMapper.ToCore),
            CreateRow("nw", WireMapper.ToProto, Proto.NodeAttempts.Parser, WireMapper.ToCore),
            // Reloaded tags and settings.
            CreateRow("nrl", WireMapper.ToProto, Proto.MemberReloaded.Parser, WireMapper.ToCore),
            // Nodes that leave.
            CreateRow("nx", WireMapper.ToProto, Proto.Depart.Parser, WireMapper.ToCore),
            CreateRow("ny", WireMapper.ToProto, Proto.Departing.Parser, WireMapper.ToCore),
            CreateRow("nz", WireMapper.ToProto, Proto.DownNodes.Parser, WireMapper.ToCore),
            // Membership.
            CreateRow("mq", WireMapper.ToProto, Proto.AskMembership.Parser, WireMapper.ToCore),
            CreateRow("ms", WireMapper.ToProto, Proto.MembershipSaid.Parser, WireMapper.ToCore),
            // Linked executors.
            CreateRow("lkc", WireMapper.ToProto, Proto.RollChange.Parser, WireMapper.ToCore),
            CreateRow("lkr", WireMapper.ToProto, Proto.RollTold.Parser, WireMapper.ToCore),
            CreateRow("lkl", WireMapper.ToProto, Proto.LinesTold.Parser, WireMapper.ToCore),
            CreateRow("lkv", WireMapper.ToProto, Proto.HubView.Parser, WireMapper.ToCore),
            CreateRow("lkh", WireMapper.ToProto, Proto.LinkCall.Parser, WireMapper.ToCore),
            CreateRow("lka", WireMapper.ToProto, Proto.LinkAdmitted.Parser, WireMapper.ToCore),
            CreateRow("lkn", WireMapper.ToProto, Proto.LinkRefused.Parser, WireMapper.ToCore),
            CreateRow("lkf", WireMapper.ToProto, Proto.LinkFarewell.Parser, WireMapper.ToCore),
            CreateRow("lkq", WireMapper.ToProto, Proto.AskLinked.Parser, WireMapper.ToCore),
            // Callers and their tokens.
            CreateRow("aob", WireMapper.ToProto, Proto.OnBehalf.Parser, WireMapper.ToCore),
            CreateRow("ate", WireMapper.ToProto, Proto.TokenEntry.Parser, WireMapper.ToCore),
            CreateRow("atc", WireMapper.ToProto, Proto.CreateToken.Parser, WireMapper.ToCore),
            CreateRow("atb", WireMapper.ToProto, Proto.BeginSession.Parser, WireMapper.ToCore),
            CreateRow("ato", WireMapper.ToProto, Proto.AdoptToken.Parser, WireMapper.ToCore),
            CreateRow("atr", WireMapper.ToProto, Proto.RevokeToken.Parser, WireMapper.ToCore),
            CreateRow("atl", WireMapper.ToProto, Proto.ListTokens.Parser, WireMapper.ToCore),
            CreateRow("ata", WireMapper.ToProto, Proto.TokenAnswer.Parser, WireMapper.ToCore),
            CreateRow("atf", WireMapper.ToProto, Proto.FollowTokens.Parser, WireMapper.ToCore),
            CreateRow("att", WireMapper.ToProto, Proto.TokensTold.Parser, WireMapper.ToCore),
            // The queue for slots.
            CreateRow("qla", WireMapper.ToProto, Proto.AskQueue.Parser, WireMapper.ToCore),
            CreateRow("qls", WireMapper.ToProto, Proto.QueueShown.Parser, WireMapper.ToCore),
            // Queries and views.
            CreateRow("fj", WireMapper.ToProto, Proto.FindJob.Parser, WireMapper.ToCore),
            CreateRow("jf", WireMapper.ToProto, Proto.JobFound.Parser, WireMapper.ToCore),
            CreateRow("lj", WireMapper.ToProto, Proto.ListJobs.Parser, WireMapper.ToCore),
            CreateRow("jl", WireMapper.ToProto, Proto.JobsListed.Parser, WireMapper.ToCore),
            CreateRow("ao", WireMapper.ToProto, Proto.AskOpen.Parser, WireMapper.ToCore),
            CreateRow("of", WireMapper.ToProto, Proto.OpenFound.Parser, WireMapper.ToCore),
            CreateRow("ae", WireMapper.ToProto, Proto.AskEarlier.Parser, WireMapper.ToCore),
            CreateRow("aef", WireMapper.ToProto, Proto.EarlierFound.Parser, WireMapper.ToCore),
            CreateRow("sh", WireMapper.ToProto, Proto.ShowScheduler.Parser, WireMapper.ToCore),
            CreateRow("sn", WireMapper.ToProto, Proto.SchedulerShown.Parser, WireMapper.ToCore),
            CreateRow("an", WireMapper.ToProto, Proto.AskNodes.Parser, WireMapper.ToCore),
            CreateRow("ns", WireMapper.ToProto, Proto.NodesShown.Parser, WireMapper.ToCore),
            CreateRow("vjp", WireMapper.ToProto, Proto.JobPage.Parser, WireMapper.ToCore),
            CreateRow("vj", WireMapper.ToProto, Proto.JobView.Parser, WireMapper.ToCore),
            CreateRow("vx", WireMapper.ToProto, Proto.ExecutionView.Parser, WireMapper.ToCore),
            CreateRow("va", WireMapper.ToProto, Proto.AccountingEntry.Parser, WireMapper.ToCore),
            CreateRow("vn", WireMapper.ToProto, Proto.NodeView.Parser, WireMapper.ToCore),
            CreateRow("vc", WireMapper.ToProto, Proto.ClusterView.Parser, WireMapper.ToCore),
            // Alerts.
            CreateRow("ale", WireMapper.ToProto, Proto.AlertEntry.Parser, WireMapper.ToCore),
            CreateRow("alq", WireMapper.ToProto, Proto.ShowAlerts.Parser, WireMapper.ToCore),
            CreateRow("alt", WireMapper.ToProto, Proto.TestAlert.Parser, WireMapper.ToCore),
            CreateRow("alr", WireMapper.ToProto, Proto.RecordAlerts.Parser, WireMapper.ToCore),
            CreateRow("als", WireMapper.ToProto, Proto.AlertsShown.Parser, WireMapper.ToCore),
            CreateRow("alk", WireMapper.ToProto, Proto.AcknowledgeAlerts.Parser, WireMapper.ToCore),
            CreateRow("sia", WireMapper.ToProto, Proto.AddSilence.Parser, WireMapper.ToCore),
            CreateRow("ado", WireMapper.ToProto, Proto.DeleteAlertOutput.Parser, WireMapper.ToCore),
            CreateRow("sir", WireMapper.ToProto, Proto.RemoveSilence.Parser, WireMapper.ToCore),
            // Managed channels.
            CreateRow("che", WireMapper.ToProto, Proto.ChannelEntry.Parser, WireMapper.ToCore),
            CreateRow("chp", WireMapper.ToProto, Proto.PutChannel.Parser, WireMapper.ToCore),
            CreateRow("chd", WireMapper.ToProto, Proto.DeleteChannel.Parser, WireMapper.ToCore),
            CreateRow("chr", WireMapper.ToProto, Proto.RestoreChannels.Parser, WireMapper.ToCore),
            CreateRow("cha", WireMapper.ToProto, Proto.ChannelAnswer.Parser, WireMapper.ToCore),
            CreateRow("chu", WireMapper.ToProto, Proto.ChannelsUpdate.Parser, WireMapper.ToCore),
            CreateRow("chc", WireMapper.ToProto, Proto.ChannelsConfirmed.Parser, WireMapper.ToCore),
            // Backups.
            CreateRow("bkr", WireMapper.ToProto, Proto.ReadBackup.Parser, WireMapper.ToCore),
            CreateRow("bkp", WireMapper.ToProto, Proto.BackupPage.Parser, WireMapper.ToCore),
            CreateRow("bkt", WireMapper.ToProto, Proto.BackupPage.Parser, WireMapper.ToTokenRestore),
            CreateRow("bka", WireMapper.ToProto, Proto.BackupPage.Parser, WireMapper.ToIncidentRestore),
            // The audit log.
            CreateRow("auw", WireMapper.ToProto, Proto.WriteAudit.Parser, WireMapper.ToCore),
            CreateRow("aur", WireMapper.ToProto, Proto.ReadAudit.Parser, WireMapper.ToCore),
            CreateRow("aua", WireMapper.ToProto, Proto.AuditAnswer.Parser, WireMapper.ToCore),
            // The change log for undo.
            CreateRow("udw", WireMapper.ToProto, Proto.RecordChanges.Parser, WireMapper.ToCore),
            CreateRow("udl", WireMapper.ToProto, Proto.ListChanges.Parser, WireMapper.ToCore),
            CreateRow("udf", WireMapper.ToProto, Proto.FindChange.Parser, WireMapper.ToCore),
            CreateRow("uda", WireMapper.ToProto, Proto.ChangeAnswer.Parser, WireMapper.ToCore),
            CreateRow("ude", WireMapper.ToProto, Proto.ChangeEntry.Parser, WireMapper.ToCore),
            CreateRow("uds", WireMapper.ToProto, Proto.ChangeSnapshot.Parser, WireMapper.ToCore),
            // Partitions and projections.
            CreateRow("pjf", WireMapper.ToProto, Proto.FollowJobs.Parser, WireMapper.ToCore),
            CreateRow("pjt", WireMapper.ToProto, Proto.JobsTold.Parser, WireMapper.ToCore),
            // Calendars.
            CreateRow("ke", WireMapper.ToProto, Proto.CalendarEntry.Parser, WireMapper.ToCore),
            CreateRow("kp", WireMapper.ToProto, Proto.PutCalendar.Parser, WireMapper.ToCore),
            CreateRow("ki", WireMapper.ToProto, Proto.ImportCalendar.Parser, WireMapper.ToCore),
            CreateRow("kd", WireMapper.ToProto, Proto.DeleteCalendar.Parser, WireMapper.ToCore),
            CreateRow("ka", WireMapper.ToProto, Proto.CalendarAccepted.Parser, WireMapper.ToCore),
            CreateRow("kn", WireMapper.ToProto, Proto.CalendarNotFound.Parser, WireMapper.ToCore),
            CreateRow("kr", WireMapper.ToProto, Proto.CalendarRefused.Parser, WireMapper.ToCore),
            CreateRow("kf", WireMapper.ToProto, Proto.FindCalendar.Parser, WireMapper.ToCore),
            CreateRow("kg", WireMapper.ToProto, Proto.CalendarFound.Parser, WireMapper.ToCore),
            CreateRow("kl", WireMapper.ToProto, Proto.ListCalendars.Parser, WireMapper.ToCore),
            CreateRow("km", WireMapper.ToProto, Proto.CalendarsListed.Parser, WireMapper.ToCore),
            // Trust and certificates.
            CreateRow("trb", WireMapper.ToProto, Proto.TrustBook.Parser, WireMapper.ToCore),
            CreateRow("trc", WireMapper.ToProto, Proto.ClusterTrust.Parser, WireMapper.ToCore),
            CreateRow("trr", WireMapper.ToProto, Proto.TrustReport.Parser, WireMapper.ToCore),
            CreateRow("tra", WireMapper.ToProto, Proto.TrustAnswer.Parser, WireMapper.ToCore),
            CreateRow("trs", WireMapper.ToProto, Proto.ShowTrust.Parser, WireMapper.ToCore),
            CreateRow("tri", WireMapper.ToProto, Proto.InviteNode.Parser, WireMapper.ToCore),
            CreateRow("trj", WireMapper.ToProto, Proto.AdmitNode.Parser, WireMapper.ToCore),
            CreateRow("trv", WireMapper.ToProto, Proto.RevokeNode.Parser, WireMapper.ToCore),
            CreateRow("tro", WireMapper.ToProto, Proto.RotateAuthority.Parser, WireMapper.ToCore),
            CreateRow("trp", WireMapper.ToProto, Proto.ProposeAuthority.Parser, WireMapper.ToCore),
            // The event stream.
            CreateRow("ub", WireMapper.ToProto, Proto.UpdateBatch.Parser, WireMapper.ToCore),
        ];

    public static WireType CreateRow<TCore, TProto>(
        string manifest,
        Func<TCore, TProto> write,
        MessageParser<TProto> parser,
        Func<TProto, TCore> read
    )
        where TCore : class
        where TProto : IMessage<TProto> =>
        new(
            manifest,
            typeof(TCore),
            message => write((TCore)message).ToByteArray(),
            bytes => read(parser.ParseFrom(bytes))
        );
}
