namespace Dcron.Runners.Platform;

/// <summary>The runtime installs no handler for a signal that the process inherited as ignored, as SIGHUP is under
/// nohup.</summary>
[UnsupportedOSPlatform("windows")]
public static partial class IgnoredSignals
{
    public const int SigHup = 1;

    /// <summary>Restores the default action, so that a handler can be registered next.</summary>
    public static void RestoreDefaultAction(int number) => _ = signal(number, 0);

    [LibraryImport("libc")]
    private static partial nint signal(int number, nint handler);
}
