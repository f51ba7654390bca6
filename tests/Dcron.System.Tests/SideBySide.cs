using Dcron.SystemTests;
using Dcron.SystemTests.Access;
using Dcron.SystemTests.Alerts;
using Dcron.SystemTests.Channels;
using Dcron.SystemTests.EndToEnd;
using Dcron.SystemTests.Network;
using Dcron.SystemTests.SignIn;
using Dcron.SystemTests.Storage.Managed;
using Dcron.SystemTests.StoredData;
using Dcron.SystemTests.Ui;
using Xunit.Sdk;
using Xunit.v3;

// Four at once keep two cores busy. More cost more CPU time in total, because slower specs keep their nodes and frequent jobs running for longer.
[assembly: CollectionBehavior(MaxParallelThreads = 4)]
[assembly: TestCollectionOrderer(typeof(SideBySide))]

namespace Dcron.SystemTests;

/// <summary>Starts the longest collections and specs first, so that none of them runs alone at the end.</summary>
public sealed class SideBySide : ITestCollectionOrderer
{
    private static readonly string[] Longest =
    [
        ClustersCollection.Name, UiCollection.Name, nameof(StoredDataSpec), nameof(IncidentSpec), nameof(ThreeMachinesSpec), AskingCollection.Name,
        nameof(HistoryGrowthSpec), nameof(DisasterRecoverySpec), nameof(RestartSpec), nameof(ManagedChannelsSpec), nameof(StoreMembersSpec),
        nameof(JobAlertsSpec), ClosedCluster.Name,
    ];

    public IReadOnlyCollection<TTestCollection> OrderTestCollections<TTestCollection>(IReadOnlyCollection<TTestCollection> testCollections)
        where TTestCollection : ITestCollection =>
        [.. testCollections.OrderBy(collection => Longest.TakeWhile(name => !collection.TestCollectionDisplayName.Contains(name)).Count())];
}
