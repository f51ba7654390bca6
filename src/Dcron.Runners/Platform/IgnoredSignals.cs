namespace Dcron.Runners.Platform;

/// <summary>Resets signals that the process inherited as ignored, such as SIGHUP under nohup. The runtime installs no
/// handler for an ignored signal.</summary>
[UnsupportedOSPlatform("windows")]
public static partial class IgnoredSignals
{
    public const int SigHup = 1;

    /// <summary>Restores the default action, so that a handler can be registered next.</summary>
    public static void RestoreDefaultAction(int number) => _ = signal(number, 0);

    [LibraryImport("libc")]
    private static partial nint signal(int number, nint handler);
}
