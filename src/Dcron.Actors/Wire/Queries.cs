using Dcron.Actors.Protocol;
using static Dcron.Actors.Wire.Values;

namespace Dcron.Actors.Wire;

// Queries to the scheduler and its partitions, and their answers.
internal static partial class WireMapper
{
    public static partial Proto.FindJob ToProto(this FindJob model);

    public static partial FindJob ToCore(this Proto.FindJob proto);

    public static partial Proto.JobFound ToProto(this JobFound model);

    public static partial JobFound ToCore(this Proto.JobFound proto);

    public static partial Proto.JobsListed ToProto(this JobsListed model);

    public static partial JobsListed ToCore(this Proto.JobsListed proto);

    public static partial Proto.AskOpen ToProto(this AskOpen model);

    public static partial AskOpen ToCore(this Proto.AskOpen proto);

    public static partial Proto.OpenFound ToProto(this OpenFound model);

    public static partial OpenFound ToCore(this Proto.OpenFound proto);

    public static partial Proto.RedactJob ToProto(this RedactJob model);

    public static partial RedactJob ToCore(this Proto.RedactJob proto);

    public static partial Proto.AskEarlier ToProto(this AskEarlier model);

    public static partial AskEarlier ToCore(this Proto.AskEarlier proto);

    public static partial Proto.EarlierFound ToProto(this EarlierFound model);

    public static partial EarlierFound ToCore(this Proto.EarlierFound proto);

    public static partial Proto.SchedulerShown ToProto(this SchedulerShown model);

    public static partial SchedulerShown ToCore(this Proto.SchedulerShown proto);

    public static partial Proto.NodesShown ToProto(this NodesShown model);

    public static partial NodesShown ToCore(this Proto.NodesShown proto);

    public static partial Proto.AskQueue ToProto(this AskQueue model);

    public static partial AskQueue ToCore(this Proto.AskQueue proto);

    public static partial Proto.QueueShown ToProto(this QueueShown model);

    public static partial QueueShown ToCore(this Proto.QueueShown proto);

    public static partial Proto.QueuedView ToProto(this QueuedView model);

    public static partial QueuedView ToCore(this Proto.QueuedView proto);

    public static partial LimitView ToCore(this Proto.LimitView proto);

    public static partial Proto.FollowJobs ToProto(this FollowJobs model);

    public static partial FollowJobs ToCore(this Proto.FollowJobs proto);

    public static partial Proto.JobsTold ToProto(this JobsUpdate model);

    public static partial JobsUpdate ToCore(this Proto.JobsTold proto);

    public static partial Proto.ListJobs ToProto(this ListJobs model);

    public static ListJobs ToCore(this Proto.ListJobs query) =>
        new(query.HasAfter ? ToJobId(query.After) : null, query.Limit) { Deleted = query.Deleted };

    public static partial Proto.JobPage ToProto(this Page<JobView> model);

    public static Page<JobView> ToCore(this Proto.JobPage page) =>
        new(page.Items.ToCoreItems(ToCore), page.HasNext ? page.Next : null);

    public static Proto.ShowScheduler ToProto(this ShowScheduler _) => new();

    public static ShowScheduler ToCore(this Proto.ShowScheduler _) => new();

    public static Proto.AskNodes ToProto(this AskNodes query) => new() { OnlyExecutor = query.OnlyExecutor };

    public static AskNodes ToCore(this Proto.AskNodes query) => new(query.OnlyExecutor);
}
