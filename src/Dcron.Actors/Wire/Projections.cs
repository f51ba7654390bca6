using Dcron.Actors.Protocol;
using static Dcron.Actors.Wire.Values;

namespace Dcron.Actors.Wire;

/// <summary>Between the partitions and the projections of api nodes.</summary>
internal static class Projections
{
    public static Proto.FollowJobs ToProto(this FollowJobs follow) => new() { Anew = { follow.Anew }, Mark = follow.Mark };

    public static FollowJobs ToCore(this Proto.FollowJobs follow) => new([.. follow.Anew], follow.Mark);

    public static Proto.JobsTold ToProto(this JobsUpdate told) => new()
    {
        Term = told.Term,
        Partition = told.Partition,
        Partitions = told.Partitions,
        Number = told.Number,
        Jobs = { told.Jobs.Write(Views.ToProto) },
        Gone = { told.Gone.Write(job => job.Value) },
        Whole = told.Whole,
        Mark = told.Mark,
        Withheld = told.Withheld,
        Left = { told.Left.Write(e => e.ToProto(default)) },
        Unrecorded = { told.Unrecorded.Write(id => id.ToProto(default)) },
    };

    public static JobsUpdate ToCore(this Proto.JobsTold told) =>
        new(told.Term, told.Partition, told.Partitions, told.Number, told.Jobs.Read(Views.ToCore), told.Gone.Read(job => Job(job)))
        {
            Whole = told.Whole,
            Mark = told.Mark,
            Withheld = told.Withheld,
            Left = told.Left.Read(e => e.ToCore(default)),
            Unrecorded = told.Unrecorded.Read(id => id.ToCore(default)),
        };
}
