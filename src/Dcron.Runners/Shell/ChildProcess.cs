using Dcron.Runners.Shell.Windows;

namespace Dcron.Runners.Shell;

/// <summary>A started process, together with all that it starts in turn.</summary>
internal abstract class ChildProcess : IDisposable
{
    /// <exception cref="CannotStartException"/>
    public static ChildProcess Start(Launch launch) =>
        OperatingSystem.IsWindows() ? WindowsChild.Start(launch) : UnixChild.Start(launch);

    public abstract int Pid { get; }

    /// <summary>What it writes; several streams where the system cannot give one. Whoever reads them closes them.</summary>
    public abstract IReadOnlyList<Stream> Output { get; }

    /// <summary>Null where there is nothing to feed it.</summary>
    public abstract Stream? Input { get; }

    /// <summary>Completes when the process itself has ended, whatever those that it started still do.</summary>
    public abstract Task<ChildExit> Exited { get; }

    /// <summary>Asks all of them to end. False: the process itself had ended already.</summary>
    public abstract bool Terminate();

    /// <summary>After <see cref="Terminate"/>: completes when all of them have ended or were killed.</summary>
    public virtual Task AllEndedAsync() => Exited;

    /// <summary>Kills all of them.</summary>
    public abstract void Kill();

    /// <summary>Bytes of memory that all of them hold; null where the system does not tell.</summary>
    public virtual long? Memory => null;

    /// <summary>Closes its input, and kills all of them unless the process has ended by itself.</summary>
    public abstract void Dispose();
}
