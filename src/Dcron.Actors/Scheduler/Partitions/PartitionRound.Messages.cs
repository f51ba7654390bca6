using Dcron.Actors.Protocol;

namespace Dcron.Actors.Scheduler.Partitions;

internal sealed partial class PartitionRound
{
    /// <summary>Handles a message. Returns false for an unknown type.</summary>
    public bool Handle(object message)
    {
        switch (message)
        {
            case RoutedCommand m:
                HandleCommand(m);
                break;
            case NodeReports m:
                HandleReports(m);
                break;
            case CrontabsReported m:
                HandleCrontabsReported(m);
                break;
            case NodeReady m:
                HandleNodeReady(m);
                break;
            case NodeUnavailable m:
                HandleNodeUnavailable(m);
                break;
            case NodeLeaving m:
                HandleNodeLeaving(m);
                break;
            case NodeGone m:
                HandleNodeGone(m);
                break;
            case DownNodes m:
                HandleDownNodes(m);
                break;
            case Drains m:
                HandleDrains(m);
                break;
            case NodesAwaited m:
                HandleNodesAwaited(m);
                break;
            case NodesKnown m:
                HandleNodesKnown(m);
                break;
            case ParentResults m:
                HandleParentResults(m);
                break;
            case ParentResultsAcknowledged m:
                HandleResultsAcknowledged(m);
                break;
            case UpstreamProbe m:
                HandleInquiry(m);
                break;
            case ClusterStarted m:
                HandleClusterStarted(m);
                break;
            case CalendarsUpdate m:
                HandleCalendarsUpdate(m);
                break;
            case AskCalendarUsers m:
                HandleAskCalendarUsers(m);
                break;
            case SlotsGranted m when m.Began != partition.StartSequenceNr:
                break; // granted before this partition restarted
            case SlotsGranted m:
                HandleSlotsGranted(m);
                break;
            case LimitsChanged m:
                HandleLimitsChanged(m);
                break;
            case ApplyPauses m:
                HandleApplyPauses(m);
                break;
            case FiringAlerts m:
                m.ApplyTo(partition);
                break;
            // Answered at the end of the round, so that it sees only durable state.
            case PartitionQuery m:
                replies.Add(self =>
                    m.Asker.Tell(AnswerLimit.FitForRecipient(m.Asker, m.Answer(partition, now), partition.Log), self)
                );
                break;
            default:
                return false;
        }

        return true;
    }
}
