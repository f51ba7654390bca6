using Dcron.Application.Dkron;

namespace Dcron.Application.Migration;

public static class DkronOrder
{
    // Jobs in a dependency cycle come last, in their original order. The first one then fails, because its parent does
    // not exist.
    public static IEnumerable<DkronJob> SortParentsFirst(List<DkronJob> jobs)
    {
        var left = new LinkedList<DkronJob>(jobs);
        var waiting = jobs.Select(job => job.Name).ToHashSet();
        for (var moved = true; moved; )
        {
            moved = false;
            for (var node = left.First; node is not null; )
            {
                var next = node.Next;
                if (!waiting.Contains(node.Value.ParentJob))
                {
                    yield return node.Value;
                    waiting.Remove(node.Value.Name);
                    left.Remove(node);
                    moved = true;
                }

                node = next;
            }
        }

        foreach (var job in left)
            yield return job;
    }
}
