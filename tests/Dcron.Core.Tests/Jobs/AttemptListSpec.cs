using Dcron.Core.Jobs;
using Dcron.Core.Nodes;
using Dcron.Core.Primitives;

namespace Dcron.Core.Tests.Jobs;

public sealed class AttemptListSpec
{
    [Fact]
    public void Answers_as_a_plain_list_does_and_leaves_earlier_versions_unchanged()
    {
        var random = new Random(1);
        var execution = ExecutionId.Scheduled(JobId.Parse("j"), DateTimeOffset.UnixEpoch);
        AttemptList list = [];
        List<OpenAttempt> model = [];
        for (var step = 0; step < 500; step++)
        {
            var node = random.Next(20);
            var id = new AttemptId(execution, $"n{node}", random.Next(1, 4));
            var on = new Incarnation((10 * node) + random.Next(1, 3));
            var attempt = new OpenAttempt(
                id,
                on,
                execution.Due.AddSeconds(random.Next(5)),
                (AttemptPhase)random.Next(1, 6),
                null
            );
            var position = model.FindIndex(a => a.Id == id);
            if (position < 0 && random.Next(3) == 0)
                position = random.Next(-1, model.Count);

            var next = list.Set(position < 0 ? id : model[position].Id, attempt);
            AssertSame(model, list, attempt);
            if (position < 0)
                model.Add(attempt);
            else
                model[position] = attempt;
            AssertSame(model, list = next, attempt);
            AssertSame(model, [.. model], attempt);
        }
    }

    private static void AssertSame(List<OpenAttempt> model, AttemptList list, OpenAttempt probe)
    {
        Assert.Equal(model, list.ToList());
        Assert.Equal(model.Find(a => a.Id == probe.Id), list.Find(probe.Id));
        Assert.Equal(model.Where(a => a.Id.Node == probe.Id.Node), list.OnNode(probe.Id.Node));
        Assert.Equal(model.Where(a => a.On == probe.On), list.OnProcess(probe.On));
        Assert.Equal(model.Where(a => a.Phase == AttemptPhase.Unplaced).OrderBy(a => a.StartAt), list.Unplaced);
        Assert.Equal(model.Count(a => a.Phase == probe.Phase), list.CountInPhase(probe.Phase));
        Assert.Equal(model.Exists(a => a.HasBegun), list.HasBegun);
    }
}
