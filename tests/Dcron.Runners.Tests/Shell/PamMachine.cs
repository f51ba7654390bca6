using System.Runtime.CompilerServices;
using System.Runtime.Versioning;
using Dcron.Runners.Platform;
using Dcron.Runners.Shell;
using Dcron.Runners.Shell.Pam;

namespace Dcron.Runners.Tests.Shell;

/// <summary>A runner whose PAM wrapper sees a temporary /etc/pam.d in a private mount namespace, and cannot raise a
/// hard limit.</summary>
[UnsupportedOSPlatform("windows")]
internal sealed class PamMachine : IDisposable
{
    private const string Script = "mount --bind \"$0\" /etc/pam.d && exec setpriv --bounding-set -sys_resource \"$@\"";

    public PamMachine()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux() && Account.NodeIsRoot, "needs root on Linux");
        Node = new ConfiguredNode();
        var services = Directory.CreateDirectory(Path.Combine(Node.Data, "pam.d")).FullName;
        Runner = new ShellRunner
        {
            PamWrapperCommandLine =
            [
                "/usr/bin/unshare",
                "--mount",
                "sh",
                "-c",
                Script,
                services,
                .. CurrentExecutable.CommandLine,
                PamProgram.SubcommandName,
            ],
        };
    }

    public ConfiguredNode Node { get; }

    public ShellRunner Runner { get; }

    /// <summary>Writes a PAM service file that permits everything the given lines do not deny.</summary>
    public void WriteService(string lines = "", string name = "cron") =>
        Node.Write(
            $"pam.d/{name}",
            $"auth required pam_permit.so\naccount required pam_permit.so\nsession required pam_permit.so\n{lines}\n"
        );

    /// <summary>Returns a PAM line that runs a script when the session opens and closes.</summary>
    public string WriteSessionHook(string script) =>
        $"session required pam_exec.so /bin/sh {Node.Write("hook", $"cd {Node.Data}\n{script}")}";

    public string Read(string name) =>
        Path.Combine(Node.Data, name) is var file && File.Exists(file) ? File.ReadAllText(file) : "";

    public void Dispose() => Node.Dispose();

    /// <summary>Lets the test program act as dcrond's PAM wrapper, on its main thread.</summary>
    [ModuleInitializer]
    internal static void RunAsWrapper()
    {
        if (OperatingSystem.IsLinux() && Environment.GetCommandLineArgs() is [_, PamProgram.SubcommandName])
            Environment.Exit(PamProgram.Run());
    }
}
