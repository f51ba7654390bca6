using Dcron.Actors.Protocol;
using Dcron.Core.Nodes;
using Dcron.Core.Rules;

namespace Dcron.Actors.Scheduler.Partitions;

internal sealed partial class PartitionRound
{
    /// <summary>Handles a message. Returns false for an unknown type.</summary>
    public bool Take(object message)
    {
        switch (message)
        {
            case Asked m: Take(m); break;
            case NodeReports m: Take(m); break;
            case CrontabsReported m: Take(m); break;
            case NodeReady m: Take(m); break;
            case NodeUnavailable m: Take(m); break;
            case NodeLeaving m: Take(m); break;
            case NodeGone m: Take(m); break;
            case DownNodes m: Take(m); break;
            case Drains m: Take(m); break;
            case NodesAwaited m: Take(m); break;
            case NodesKnown m: Take(m); break;
            case ParentEnds m: Take(m); break;
            case EndsHeard m: Take(m); break;
            case Inquiry m: Take(m); break;
            case ClusterStarted m: Take(m); break;
            case CalendarsUpdate m: Take(m); break;
            case AskCalendarUsers m: Take(m); break;
            case SlotsGranted m when m.Began != partition.Began: break; // granted before this partition restarted
            case SlotsGranted m: Take(m); break;
            case LimitsChanged m: Take(m); break;
            case FollowPauses m: Take(m); break;
            case FiringAlerts m: m.ApplyTo(partition); break;
            // Answered at the end of the round, so that it sees only durable state.
            case PartitionQuery m: replies.Add(self => m.Asker.Tell(AnswerLimit.For(m.Asker, m.Answer(partition, now), partition.Log), self)); break;
            default: return false;
        }

        return true;
    }
}
