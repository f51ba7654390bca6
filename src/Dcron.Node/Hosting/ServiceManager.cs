namespace Dcron.Node.Hosting;

internal static class ServiceManager
{
    /// <summary>The only notifier of the process. Creating one clears <c>NOTIFY_SOCKET</c>, so a second would be
    /// disabled.</summary>
    public static ISystemdNotifier Systemd { get; } = new SystemdNotifier();
}
