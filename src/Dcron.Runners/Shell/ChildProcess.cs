using Dcron.Runners.Shell.Windows;

namespace Dcron.Runners.Shell;

/// <summary>A started process and all its descendants.</summary>
internal abstract class ChildProcess : IDisposable
{
    /// <exception cref="CannotStartException"/>
    public static ChildProcess Start(Launch launch) =>
        OperatingSystem.IsWindows() ? WindowsChild.Start(launch) : UnixChild.Start(launch);

    public abstract int Pid { get; }

    /// <summary>The output, as several streams if the system cannot merge them. The reader closes them.</summary>
    public abstract IReadOnlyList<Stream> Output { get; }

    /// <summary>Null if the process gets no standard input.</summary>
    public abstract Stream? Input { get; }

    /// <summary>Completes when the process itself has exited, even if its descendants still run.</summary>
    public abstract Task<ChildExit> Exited { get; }

    /// <summary>Asks the process tree to terminate. Returns false if the process itself had already exited.</summary>
    public abstract bool Terminate();

    /// <summary>Call this after <see cref="Terminate"/>. Completes when the whole process tree has exited.</summary>
    public virtual Task WaitForTreeExitAsync() => Exited;

    /// <summary>Kills the process tree.</summary>
    public abstract void Kill();

    /// <summary>The process tree's memory use in bytes, or null if the system does not report it.</summary>
    public virtual long? MemoryBytes => null;

    /// <summary>Closes the input, and kills the process tree unless the process has exited on its own.</summary>
    public abstract void Dispose();
}
