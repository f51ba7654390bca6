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
