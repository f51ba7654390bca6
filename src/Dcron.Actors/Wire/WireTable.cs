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
    public static readonly ImmutableArray<WireType> WireTypes = CreateWireTypes();

    public static readonly FrozenDictionary<Type, WireType> ByType = WireTypes.ToFrozenDictionary(row => row.Type);

    public static readonly FrozenDictionary<string, WireType> ByManifest = WireTypes.ToFrozenDictionary(row =>
        row.Manifest
    );

    // The rows are built in a method, not in a field initializer. With analyzers enabled, the compiler binds an
    // initializer again for each row, which takes over a minute.
    private static ImmutableArray<WireType> CreateWireTypes() =>
        [
            // The journal and its snapshots.
            Journal.PartitionEntries.CreateEventsWireType("pe"),
            Journal.PartitionEntries.CreateSnapshotWireType("ps"),
            CreateWireType("ks", WireMapper.ToProto, Proto.KeeperSnapshot.Parser, WireMapper.ToCore),
            CreateWireType("te", WireMapper.ToProto, Proto.TermEntered.Parser, WireMapper.ToCore),
            CreateWireType("tb", WireMapper.ToProto, Proto.TermBegan.Parser, WireMapper.ToCore),
            CreateWireType("cc", WireMapper.ToProto, Proto.ClusterCreated.Parser, WireMapper.ToCore),
            CreateWireType("ss", WireMapper.ToProto, Proto.SchedulerSnapshot.Parser, WireMapper.ToCore),
            CreateWireType("pn", WireMapper.ToProto, Proto.ParentsNoted.Parser, WireMapper.ToCore),
            CreateWireType("js", WireMapper.ToProto, Proto.JobState.Parser, WireMapper.ToCore),
            CreateWireType("jd", WireMapper.ToProto, Proto.JobDefinition.Parser, WireMapper.ToCore),
            // Scheduler and executor.
            CreateWireType("he", WireMapper.ToProto, Proto.Hello.Parser, WireMapper.ToCore),
            CreateWireType("lr", WireMapper.ToProto, Proto.LedgerReport.Parser, WireMapper.ToCore),
            CreateWireType("ob", WireMapper.ToProto, Proto.OrderBatch.Parser, WireMapper.ToCore),
            CreateWireType("ot", WireMapper.ToProto, Proto.OrdersTaken.Parser, WireMapper.ToCore),
            CreateWireType("rb", WireMapper.ToProto, Proto.ReportBatch.Parser, WireMapper.ToCore),
            CreateWireType("pr", WireMapper.ToProto, Proto.PulseRequest.Parser, WireMapper.ToCore),
            CreateWireType("dn", WireMapper.ToProto, Proto.DrainNotice.Parser, WireMapper.ToCore),
            CreateWireType("ctr", WireMapper.ToProto, Proto.CrontabReport.Parser, WireMapper.ToCore),
            CreateWireType("cto", WireMapper.ToProto, Proto.CrontabOrders.Parser, WireMapper.ToCore),
            CreateWireType("pu", WireMapper.ToProto, Proto.Pulse.Parser, WireMapper.ToCore),
            // Between crash detectors.
            CreateWireType("cw", WireMapper.ToProto, Proto.PortRefused.Parser, WireMapper.ToCore),
            // Scheduler to watchdogs.
            CreateWireType("sb", WireMapper.ToProto, Proto.SchedulerBeat.Parser, WireMapper.ToCore),
            // History.
            Ends.RecordBatches.CreateWireType("ra"),
            CreateWireType("ar", WireMapper.ToProto, Proto.AttemptsRecorded.Parser, WireMapper.ToCore),
            CreateWireType("rs", WireMapper.ToProto, Proto.RecordFromScheduler.Parser, WireMapper.ToCore),
            CreateWireType("sr", WireMapper.ToProto, Proto.SchedulerRecorded.Parser, WireMapper.ToCore),
            CreateWireType("rat", WireMapper.ToProto, Proto.AttemptRecord.Parser, WireMapper.ToCore),
            CreateWireType("rsk", WireMapper.ToProto, Proto.SkipRecord.Parser, WireMapper.ToCore),
            CreateWireType("le", WireMapper.ToProto, Proto.ListExecutions.Parser, WireMapper.ToCore),
            CreateWireType("el", WireMapper.ToProto, Proto.ExecutionsListed.Parser, WireMapper.ToCore),
            CreateWireType("xs", WireMapper.ToProto, Proto.SearchExecutions.Parser, WireMapper.ToCore),
            CreateWireType("xc", WireMapper.ToProto, Proto.ReadChart.Parser, WireMapper.ToCore),
            CreateWireType("xd", WireMapper.ToProto, Proto.ChartRead.Parser, WireMapper.ToCore),
            CreateWireType("fe", WireMapper.ToProto, Proto.FindExecution.Parser, WireMapper.ToCore),
            CreateWireType("ef", WireMapper.ToProto, Proto.ExecutionFound.Parser, WireMapper.ToCore),
            CreateWireType("rr", WireMapper.ToProto, Proto.ReadRange.Parser, WireMapper.ToCore),
            CreateWireType("rd", WireMapper.ToProto, Proto.RangeRead.Parser, WireMapper.ToCore),
            CreateWireType("hsq", WireMapper.ToProto, Proto.ReadSummary.Parser, WireMapper.ToCore),
            CreateWireType("hsa", WireMapper.ToProto, Proto.SummaryRead.Parser, WireMapper.ToCore),
            CreateWireType("hde", WireMapper.ToProto, Proto.DeleteHistory.Parser, WireMapper.ToCore),
            CreateWireType("hdo", WireMapper.ToProto, Proto.DeleteOutput.Parser, WireMapper.ToCore),
            CreateWireType("hod", WireMapper.ToProto, Proto.OutputDeleted.Parser, WireMapper.ToCore),
            CreateWireType("hdd", WireMapper.ToProto, Proto.HistoryDeleted.Parser, WireMapper.ToCore),
            CreateWireType("hf", WireMapper.ToProto, Proto.HistoryFailed.Parser, WireMapper.ToCore),
            CreateWireType("hha", WireMapper.ToProto, Proto.AskHistoryHealth.Parser, WireMapper.ToCore),
            CreateWireType("hhh", WireMapper.ToProto, Proto.HistoryHealth.Parser, WireMapper.ToCore),
            // Live output.
            CreateWireType("oq", WireMapper.ToProto, Proto.AskOutput.Parser, WireMapper.ToCore),
            CreateWireType("oa", WireMapper.ToProto, Proto.OutputRead.Parser, WireMapper.ToCore),
            // Commands and replies.
            CreateWireType("cp", WireMapper.ToProto, Proto.PutJob.Parser, WireMapper.ToCore),
            CreateWireType("cd", WireMapper.ToProto, Proto.DeleteJob.Parser, WireMapper.ToCore),
            CreateWireType("ch", WireMapper.ToProto, Proto.PauseJob.Parser, WireMapper.ToCore),
            CreateWireType("cr", WireMapper.ToProto, Proto.ResumeJob.Parser, WireMapper.ToCore),
            CreateWireType("cx", WireMapper.ToProto, Proto.RunJob.Parser, WireMapper.ToCore),
            CreateWireType("cms", WireMapper.ToProto, Proto.MarkSucceeded.Parser, WireMapper.ToCore),
            CreateWireType("ck", WireMapper.ToProto, Proto.KillExecution.Parser, WireMapper.ToCore),
            CreateWireType("rk", WireMapper.ToProto, Proto.KillAccepted.Parser, WireMapper.ToCore),
            CreateWireType("cbf", WireMapper.ToProto, Proto.BackfillJob.Parser, WireMapper.ToCore),
            CreateWireType("cbc", WireMapper.ToProto, Proto.CancelBackfill.Parser, WireMapper.ToCore),
            CreateWireType("crt", WireMapper.ToProto, Proto.RestartTally.Parser, WireMapper.ToCore),
            CreateWireType("crc", WireMapper.ToProto, Proto.ResetClock.Parser, WireMapper.ToCore),
            CreateWireType("rc", WireMapper.ToProto, Proto.Accepted.Parser, WireMapper.ToCore),
            CreateWireType("rx", WireMapper.ToProto, Proto.RunAccepted.Parser, WireMapper.ToCore),
            CreateWireType("rn", WireMapper.ToProto, Proto.NotFound.Parser, WireMapper.ToCore),
            CreateWireType("rf", WireMapper.ToProto, Proto.Refused.Parser, WireMapper.ToCore),
            CreateWireType("jx", WireMapper.ToProto, Proto.JobDiffers.Parser, WireMapper.ToCore),
            // Label and global pauses.
            CreateWireType("plr", WireMapper.ToProto, Proto.PauseRules.Parser, WireMapper.ToCore),
            CreateWireType("pls", WireMapper.ToProto, Proto.SetPause.Parser, WireMapper.ToCore),
            CreateWireType("pll", WireMapper.ToProto, Proto.LiftPause.Parser, WireMapper.ToCore),
            CreateWireType("pla", WireMapper.ToProto, Proto.PauseAnswer.Parser, WireMapper.ToCore),
            // Drains, and a node's attempts.
            CreateWireType("nl", WireMapper.ToProto, Proto.Drains.Parser, WireMapper.ToCore),
            CreateWireType("nd", WireMapper.ToProto, Proto.DrainNode.Parser, WireMapper.ToCore),
            CreateWireType("stw", WireMapper.ToProto, Proto.StoreWitness.Parser, WireMapper.ToCore),
            CreateWireType("sta", WireMapper.ToProto, Proto.AcceptStore.Parser, WireMapper.ToCore),
            CreateWireType("str", WireMapper.ToProto, Proto.StoreAccepted.Parser, WireMapper.ToCore),
            CreateWireType("nu", WireMapper.ToProto, Proto.UndrainNode.Parser, WireMapper.ToCore),
            CreateWireType("na", WireMapper.ToProto, Proto.DrainAnswer.Parser, WireMapper.ToCore),
            CreateWireType("nq", WireMapper.ToProto, Proto.AskAttempts.Parser, WireMapper.ToCore),
            CreateWireType("nw", WireMapper.ToProto, Proto.NodeAttempts.Parser, WireMapper.ToCore),
            // Reloaded tags and settings.
            CreateWireType("nrl", WireMapper.ToProto, Proto.MemberReloaded.Parser, WireMapper.ToCore),
            // Nodes that leave.
            CreateWireType("nx", WireMapper.ToProto, Proto.Depart.Parser, WireMapper.ToCore),
            CreateWireType("ny", WireMapper.ToProto, Proto.Departing.Parser, WireMapper.ToCore),
            CreateWireType("nz", WireMapper.ToProto, Proto.DownNodes.Parser, WireMapper.ToCore),
            // Membership.
            CreateWireType("mq", WireMapper.ToProto, Proto.AskMembership.Parser, WireMapper.ToCore),
            CreateWireType("ms", WireMapper.ToProto, Proto.MembershipSaid.Parser, WireMapper.ToCore),
            // Linked executors.
            CreateWireType("lkc", WireMapper.ToProto, Proto.RollChange.Parser, WireMapper.ToCore),
            CreateWireType("lkr", WireMapper.ToProto, Proto.RollTold.Parser, WireMapper.ToCore),
            CreateWireType("lkl", WireMapper.ToProto, Proto.LinesTold.Parser, WireMapper.ToCore),
            CreateWireType("lkv", WireMapper.ToProto, Proto.HubView.Parser, WireMapper.ToCore),
            CreateWireType("lkh", WireMapper.ToProto, Proto.LinkCall.Parser, WireMapper.ToCore),
            CreateWireType("lka", WireMapper.ToProto, Proto.LinkAdmitted.Parser, WireMapper.ToCore),
            CreateWireType("lkn", WireMapper.ToProto, Proto.LinkRefused.Parser, WireMapper.ToCore),
            CreateWireType("lkf", WireMapper.ToProto, Proto.LinkFarewell.Parser, WireMapper.ToCore),
            CreateWireType("lkq", WireMapper.ToProto, Proto.AskLinked.Parser, WireMapper.ToCore),
            // Callers and their tokens.
            CreateWireType("aob", WireMapper.ToProto, Proto.OnBehalf.Parser, WireMapper.ToCore),
            CreateWireType("ate", WireMapper.ToProto, Proto.TokenEntry.Parser, WireMapper.ToCore),
            CreateWireType("atc", WireMapper.ToProto, Proto.CreateToken.Parser, WireMapper.ToCore),
            CreateWireType("atb", WireMapper.ToProto, Proto.BeginSession.Parser, WireMapper.ToCore),
            CreateWireType("ato", WireMapper.ToProto, Proto.AdoptToken.Parser, WireMapper.ToCore),
            CreateWireType("atr", WireMapper.ToProto, Proto.RevokeToken.Parser, WireMapper.ToCore),
            CreateWireType("atl", WireMapper.ToProto, Proto.ListTokens.Parser, WireMapper.ToCore),
            CreateWireType("ata", WireMapper.ToProto, Proto.TokenAnswer.Parser, WireMapper.ToCore),
            CreateWireType("atf", WireMapper.ToProto, Proto.FollowTokens.Parser, WireMapper.ToCore),
            CreateWireType("att", WireMapper.ToProto, Proto.TokensTold.Parser, WireMapper.ToCore),
            // The queue for slots.
            CreateWireType("qla", WireMapper.ToProto, Proto.AskQueue.Parser, WireMapper.ToCore),
            CreateWireType("qls", WireMapper.ToProto, Proto.QueueShown.Parser, WireMapper.ToCore),
            // Queries and views.
            CreateWireType("fj", WireMapper.ToProto, Proto.FindJob.Parser, WireMapper.ToCore),
            CreateWireType("jf", WireMapper.ToProto, Proto.JobFound.Parser, WireMapper.ToCore),
            CreateWireType("lj", WireMapper.ToProto, Proto.ListJobs.Parser, WireMapper.ToCore),
            CreateWireType("jl", WireMapper.ToProto, Proto.JobsListed.Parser, WireMapper.ToCore),
            CreateWireType("ao", WireMapper.ToProto, Proto.AskOpen.Parser, WireMapper.ToCore),
            CreateWireType("of", WireMapper.ToProto, Proto.OpenFound.Parser, WireMapper.ToCore),
            CreateWireType("rdj", WireMapper.ToProto, Proto.RedactJob.Parser, WireMapper.ToCore),
            CreateWireType("ae", WireMapper.ToProto, Proto.AskEarlier.Parser, WireMapper.ToCore),
            CreateWireType("aef", WireMapper.ToProto, Proto.EarlierFound.Parser, WireMapper.ToCore),
            CreateWireType("sh", WireMapper.ToProto, Proto.ShowScheduler.Parser, WireMapper.ToCore),
            CreateWireType("sn", WireMapper.ToProto, Proto.SchedulerShown.Parser, WireMapper.ToCore),
            CreateWireType("an", WireMapper.ToProto, Proto.AskNodes.Parser, WireMapper.ToCore),
            CreateWireType("ns", WireMapper.ToProto, Proto.NodesShown.Parser, WireMapper.ToCore),
            CreateWireType("vjp", WireMapper.ToProto, Proto.JobPage.Parser, WireMapper.ToCore),
            CreateWireType("vj", WireMapper.ToProto, Proto.JobView.Parser, WireMapper.ToCore),
            CreateWireType("vx", WireMapper.ToProto, Proto.ExecutionView.Parser, WireMapper.ToCore),
            CreateWireType("va", WireMapper.ToProto, Proto.AccountingEntry.Parser, WireMapper.ToCore),
            CreateWireType("vn", WireMapper.ToProto, Proto.NodeView.Parser, WireMapper.ToCore),
            CreateWireType("vc", WireMapper.ToProto, Proto.ClusterView.Parser, WireMapper.ToCore),
            // Alerts.
            CreateWireType("ale", WireMapper.ToProto, Proto.AlertEntry.Parser, WireMapper.ToCore),
            CreateWireType("alq", WireMapper.ToProto, Proto.ShowAlerts.Parser, WireMapper.ToCore),
            CreateWireType("alt", WireMapper.ToProto, Proto.TestAlert.Parser, WireMapper.ToCore),
            CreateWireType("alr", WireMapper.ToProto, Proto.RecordAlerts.Parser, WireMapper.ToCore),
            CreateWireType("als", WireMapper.ToProto, Proto.AlertsShown.Parser, WireMapper.ToCore),
            CreateWireType("alk", WireMapper.ToProto, Proto.AcknowledgeAlerts.Parser, WireMapper.ToCore),
            CreateWireType("sia", WireMapper.ToProto, Proto.AddSilence.Parser, WireMapper.ToCore),
            CreateWireType("ado", WireMapper.ToProto, Proto.DeleteAlertOutput.Parser, WireMapper.ToCore),
            CreateWireType("sir", WireMapper.ToProto, Proto.RemoveSilence.Parser, WireMapper.ToCore),
            // Managed channels.
            CreateWireType("che", WireMapper.ToProto, Proto.ChannelEntry.Parser, WireMapper.ToCore),
            CreateWireType("chp", WireMapper.ToProto, Proto.PutChannel.Parser, WireMapper.ToCore),
            CreateWireType("chd", WireMapper.ToProto, Proto.DeleteChannel.Parser, WireMapper.ToCore),
            CreateWireType("chr", WireMapper.ToProto, Proto.RestoreChannels.Parser, WireMapper.ToCore),
            CreateWireType("cha", WireMapper.ToProto, Proto.ChannelAnswer.Parser, WireMapper.ToCore),
            CreateWireType("chu", WireMapper.ToProto, Proto.ChannelsUpdate.Parser, WireMapper.ToCore),
            CreateWireType("chc", WireMapper.ToProto, Proto.ChannelsConfirmed.Parser, WireMapper.ToCore),
            // Backups.
            CreateWireType("bkr", WireMapper.ToProto, Proto.ReadBackup.Parser, WireMapper.ToCore),
            CreateWireType("bkp", WireMapper.ToProto, Proto.BackupPage.Parser, WireMapper.ToCore),
            CreateWireType("bkt", WireMapper.ToProto, Proto.BackupPage.Parser, WireMapper.ToRestoreTokensCommand),
            CreateWireType("bka", WireMapper.ToProto, Proto.BackupPage.Parser, WireMapper.ToRestoreIncidentsCommand),
            // The audit log.
            CreateWireType("auw", WireMapper.ToProto, Proto.WriteAudit.Parser, WireMapper.ToCore),
            CreateWireType("aur", WireMapper.ToProto, Proto.ReadAudit.Parser, WireMapper.ToCore),
            CreateWireType("aua", WireMapper.ToProto, Proto.AuditAnswer.Parser, WireMapper.ToCore),
            // The change log for undo.
            CreateWireType("udw", WireMapper.ToProto, Proto.RecordChanges.Parser, WireMapper.ToCore),
            CreateWireType("udl", WireMapper.ToProto, Proto.ListChanges.Parser, WireMapper.ToCore),
            CreateWireType("udf", WireMapper.ToProto, Proto.FindChange.Parser, WireMapper.ToCore),
            CreateWireType("uda", WireMapper.ToProto, Proto.ChangeAnswer.Parser, WireMapper.ToCore),
            CreateWireType("ude", WireMapper.ToProto, Proto.ChangeEntry.Parser, WireMapper.ToCore),
            CreateWireType("uds", WireMapper.ToProto, Proto.ChangeSnapshot.Parser, WireMapper.ToCore),
            // Partitions and projections.
            CreateWireType("pjf", WireMapper.ToProto, Proto.FollowJobs.Parser, WireMapper.ToCore),
            CreateWireType("pjt", WireMapper.ToProto, Proto.JobsTold.Parser, WireMapper.ToCore),
            // Calendars.
            CreateWireType("ke", WireMapper.ToProto, Proto.CalendarEntry.Parser, WireMapper.ToCore),
            CreateWireType("kp", WireMapper.ToProto, Proto.PutCalendar.Parser, WireMapper.ToCore),
            CreateWireType("ki", WireMapper.ToProto, Proto.ImportCalendar.Parser, WireMapper.ToCore),
            CreateWireType("kd", WireMapper.ToProto, Proto.DeleteCalendar.Parser, WireMapper.ToCore),
            CreateWireType("ka", WireMapper.ToProto, Proto.CalendarAccepted.Parser, WireMapper.ToCore),
            CreateWireType("kn", WireMapper.ToProto, Proto.CalendarNotFound.Parser, WireMapper.ToCore),
            CreateWireType("kr", WireMapper.ToProto, Proto.CalendarRefused.Parser, WireMapper.ToCore),
            CreateWireType("kf", WireMapper.ToProto, Proto.FindCalendar.Parser, WireMapper.ToCore),
            CreateWireType("kg", WireMapper.ToProto, Proto.CalendarFound.Parser, WireMapper.ToCore),
            CreateWireType("kl", WireMapper.ToProto, Proto.ListCalendars.Parser, WireMapper.ToCore),
            CreateWireType("km", WireMapper.ToProto, Proto.CalendarsListed.Parser, WireMapper.ToCore),
            // Trust and certificates.
            CreateWireType("trb", WireMapper.ToProto, Proto.TrustBook.Parser, WireMapper.ToCore),
            CreateWireType("trc", WireMapper.ToProto, Proto.ClusterTrust.Parser, WireMapper.ToCore),
            CreateWireType("trr", WireMapper.ToProto, Proto.TrustReport.Parser, WireMapper.ToCore),
            CreateWireType("tra", WireMapper.ToProto, Proto.TrustAnswer.Parser, WireMapper.ToCore),
            CreateWireType("trs", WireMapper.ToProto, Proto.ShowTrust.Parser, WireMapper.ToCore),
            CreateWireType("tri", WireMapper.ToProto, Proto.InviteNode.Parser, WireMapper.ToCore),
            CreateWireType("trj", WireMapper.ToProto, Proto.AdmitNode.Parser, WireMapper.ToCore),
            CreateWireType("trv", WireMapper.ToProto, Proto.RevokeNode.Parser, WireMapper.ToCore),
            CreateWireType("tro", WireMapper.ToProto, Proto.RotateAuthority.Parser, WireMapper.ToCore),
            CreateWireType("trp", WireMapper.ToProto, Proto.ProposeAuthority.Parser, WireMapper.ToCore),
            CreateWireType("trd", WireMapper.ToProto, Proto.TrustChange.Parser, WireMapper.ToCore),
            CreateWireType("trw", WireMapper.ToProto, Proto.RevokeInvitation.Parser, WireMapper.ToCore),
            // Node records.
            CreateWireType("nre", WireMapper.ToProto, Proto.NodeRecordEntry.Parser, WireMapper.ToCore),
            CreateWireType("nrt", WireMapper.ToProto, Proto.RetireNode.Parser, WireMapper.ToCore),
            CreateWireType("nra", WireMapper.ToProto, Proto.RetireAnswer.Parser, WireMapper.ToCore),
            // The event stream.
            CreateWireType("ub", WireMapper.ToProto, Proto.UpdateBatch.Parser, WireMapper.ToCore),
        ];

    public static WireType CreateWireType<TCore, TProto>(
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
