using Dcron.SystemTests;
using Dcron.SystemTests.EndToEnd;
using Dcron.SystemTests.Ui;
using Xunit.Sdk;
using Xunit.v3;

// The three longest collections start nodes, and wait for them most of the time; the fourth place is for all others.
[assembly: CollectionBehavior(MaxParallelThreads = 4)]
[assembly: TestCollectionOrderer(typeof(SideBySide))]

namespace Dcron.SystemTests;

/// <summary>Collections with a name take minutes, so they begin first, and the longest before the others.</summary>
public sealed class SideBySide : ITestCollectionOrderer
{
    private static readonly string[] Longest = [ClustersCollection.Name, EndToEndCollection.Name, UiCollection.Name];

    public IReadOnlyCollection<TTestCollection> OrderTestCollections<TTestCollection>(IReadOnlyCollection<TTestCollection> testCollections)
        where TTestCollection : ITestCollection =>
        [.. testCollections.OrderBy(c => !Longest.Contains(c.TestCollectionDisplayName)).ThenBy(c => c.TestCollectionClassName is null)];
}
