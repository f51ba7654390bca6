using Dcron.SystemTests;
using Dcron.SystemTests.Access;
using Dcron.SystemTests.Alerts;
using Dcron.SystemTests.EndToEnd;
using Dcron.SystemTests.Packages.Debian;
using Dcron.SystemTests.Packages.Upgrades;
using Dcron.SystemTests.StoredData;
using Dcron.SystemTests.Ui;
using Xunit.Sdk;
using Xunit.v3;

// These specs wait more than half of their time, so five at once keep two cores busy.
[assembly: CollectionBehavior(MaxParallelThreads = 5)]
[assembly: TestCollectionOrderer(typeof(SideBySide))]

namespace Dcron.SystemTests;

/// <summary>Starts the longest collections and specs first, so that none of them runs alone at the end.</summary>
public sealed class SideBySide : ITestCollectionOrderer
{
    private static readonly string[] Longest =
    [
        ClustersCollection.Name, UiCollection.Name, nameof(TlsUpgradeSpec), nameof(StoredDataSpec), nameof(DebSpec), AskingCollection.Name,
        nameof(HistoryGrowthSpec), nameof(JobAlertsSpec), nameof(DisasterRecoverySpec),
    ];

    public IReadOnlyCollection<TTestCollection> OrderTestCollections<TTestCollection>(IReadOnlyCollection<TTestCollection> testCollections)
        where TTestCollection : ITestCollection =>
        [.. testCollections.OrderBy(collection => Longest.TakeWhile(name => !collection.TestCollectionDisplayName.Contains(name)).Count())];
}
