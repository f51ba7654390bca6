using System.Reflection;
using Dcron.Suite;
using Dcron.SystemTests;
using Dcron.SystemTests.Access;
using Dcron.SystemTests.Adoption;
using Dcron.SystemTests.Alerts;
using Dcron.SystemTests.Channels;
using Dcron.SystemTests.Containers;
using Dcron.SystemTests.EndToEnd;
using Dcron.SystemTests.Lists;
using Dcron.SystemTests.Manual;
using Dcron.SystemTests.Network;
using Dcron.SystemTests.Packages.Debian;
using Dcron.SystemTests.Packages.Upgrades;
using Dcron.SystemTests.Packages.Windows;
using Dcron.SystemTests.SignIn;
using Dcron.SystemTests.Storage.Managed;
using Dcron.SystemTests.StoredData;
using Dcron.SystemTests.Ui;
using Xunit.Sdk;
using Xunit.v3;

[assembly: Parallelization(MaxThreads = 3)]
[assembly: TestFramework(typeof(AdaptiveTestFramework))]

namespace Dcron.SystemTests;

/// <summary>Runs test collections in a fixed order, which xunit's own runner does not, and raises the parallelism to at
/// most double while CPUs are idle. Fixed parallelism either leaves CPUs idle while specs wait, or slows every spec, so
/// that its nodes use CPU for longer.</summary>
public sealed class AdaptiveTestFramework : XunitTestFramework
{
    private const int BusyPercent = 85;

    private static readonly TimeSpan SampleInterval = TimeSpan.FromSeconds(1.5);

    // These collections start first, so that none of them runs alone at the end.
    private static readonly string[] SlowestCollections =
    [
        nameof(TlsUpgradeSpec),
        nameof(DebSpec),
        nameof(WindowsSpec),
        ClustersCollection.Name,
        UiCollection.Name,
        nameof(StoredDataSpec),
        nameof(HistoryGrowthSpec),
        nameof(JobAlertsSpec),
        nameof(DisasterRecoverySpec),
        nameof(IncidentSpec),
        nameof(NotifiedOnceSpec),
        nameof(LateReturnSpec),
        nameof(ThreeMachinesSpec),
        nameof(JobHealthSpec),
        nameof(StoreMembersSpec),
        nameof(PodsSpec),
        nameof(FullDiskCrontabSpec),
        nameof(ManagedChannelsSpec),
        nameof(RestartSpec),
        nameof(StartPagesSpec),
        nameof(ClockSpec),
        nameof(SingleNodeAdoptionSpec),
        nameof(StallSpec),
        AuthenticatedCollection.Name,
        nameof(StoredFolderSpec),
        ClosedCluster.Name,
        nameof(ListConsistencySpec),
        nameof(StartupFaultsSpec),
        nameof(HungJobsSpec),
        nameof(FireCostSpec),
        nameof(ContainerSpec),
        nameof(ManagedEtcdSpec),
        OneNodeCollection.Name,
        nameof(OneNodeSpec),
    ];

    protected override ITestFrameworkExecutor CreateExecutor(Assembly assembly) =>
        new Executor(new XunitTestAssembly(assembly, configFilePath: null));

    private sealed class Executor(IXunitTestAssembly assembly) : XunitTestFrameworkExecutor(assembly)
    {
        public override async ValueTask RunTestCases(
            IReadOnlyCollection<IXunitTestCase> testCases,
            IMessageSink executionMessageSink,
            ITestFrameworkExecutionOptions executionOptions,
            CancellationToken cancellationToken
        ) => await new Runner().Run(TestAssembly, testCases, executionMessageSink, executionOptions, cancellationToken);
    }

    private sealed class Runner : XunitTestAssemblyRunner
    {
        protected override async ValueTask<RunSummary> RunTestCollections(
            XunitTestAssemblyRunnerContext ctxt,
            Exception? exception
        )
        {
            if (exception is not null || ctxt.ParallelMode == ParallelMode.None || ctxt.MaxParallelThreads < 1)
                return await base.RunTestCollections(ctxt, exception);
            var started = new List<Task<RunSummary>>();
            foreach (var (collection, cases) in OrderTestCollections(ctxt).OrderBy(one => RankOf(one.Collection)))
            {
                await WaitForCapacityAsync(started, ctxt.MaxParallelThreads);
                started.Add(Task.Run(() => RunTestCollection(ctxt, collection, cases).AsTask()));
            }

            var sum = new RunSummary();
            foreach (var summary in await Task.WhenAll(started))
                sum.Aggregate(summary);
            return sum;
        }

        private static int RankOf(ITestCollection collection) =>
            SlowestCollections.TakeWhile(name => !collection.TestCollectionDisplayName.Contains(name)).Count();

        private static async Task WaitForCapacityAsync(List<Task<RunSummary>> started, int usual)
        {
            while (started.FindAll(task => !task.IsCompleted) is var running && running.Count >= usual)
            {
                var before = CpuTicks.Read();
                await Task.WhenAny([.. running, Task.Delay(SampleInterval, TimeProvider.System)]);
                if (running.Count < 2 * usual && before.BusyPercentSince() < BusyPercent)
                    return;
            }
        }
    }
}
