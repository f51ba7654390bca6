namespace Dcron.Chaos.Topology;

/// <summary>The store that holds Dcron's journal and history during a run.</summary>
internal interface IStore : IAsyncDisposable
{
    /// <summary>The machines on which the store's members run.</summary>
    IReadOnlyList<Machine> Machines { get; }

    /// <summary>The configuration file that ships with dcrond, and additional <c>--set</c> settings.</summary>
    (string File, IReadOnlyList<string> Settings) Configuration { get; }

    /// <summary>Returns when the store accepts requests.</summary>
    Task StartAsync();

    /// <summary>Sends SIGKILL to a member, which restarts when the returned object is disposed.</summary>
    Task<IAsyncDisposable> KillAsync(Machine member);

    /// <summary>Freezes a member with SIGSTOP until the returned object is disposed.</summary>
    Task<IAsyncDisposable> PauseAsync(Machine member);
}

/// <summary>A store that can fail over to an older copy of itself.</summary>
internal interface IRollbackStore : IStore
{
    /// <summary>Fixes the state to which <see cref="RollBackAsync"/> returns.</summary>
    Task FreezeCopyAsync();

    /// <summary>Kills the store, and continues from the frozen copy.</summary>
    Task RollBackAsync();

    /// <summary>Interrupts the store, and continues with every acknowledged write.</summary>
    Task FailOverWithoutLossAsync();
}
