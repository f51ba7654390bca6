using System.Collections.Concurrent;
using System.Diagnostics;
using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.RegularExpressions;

namespace Dcron.Connectors.Tests.Servers;

/// <summary>A temporary directory with a certificate for 127.0.0.1, and the server processes that run in it.</summary>
internal sealed class ServerFolder : IDisposable
{
    private readonly List<Process> processes = [];
    private readonly ConcurrentQueue<string?> lines = [];

    public ServerFolder()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=test", key, HashAlgorithmName.SHA256);
        var names = new SubjectAlternativeNameBuilder();
        names.AddIpAddress(IPAddress.Loopback);
        request.CertificateExtensions.Add(names.Build());
        using var certificate = request.CreateSelfSigned(
            DateTimeOffset.UnixEpoch,
            TimeProvider.System.GetUtcNow().AddDays(1)
        );
        (Certificate, Key) = (
            Write("certificate.pem", certificate.ExportCertificatePem()),
            Write("key.pem", key.ExportPkcs8PrivateKeyPem())
        );
    }

    public string Root { get; } = Directory.CreateTempSubdirectory("dcron-connectors-").FullName;

    public string Certificate { get; }

    public string Key { get; }

    public string Log => string.Join('\n', lines);

    public string Write(string name, string text)
    {
        File.WriteAllText(Path.Combine(Root, name), text);
        return Path.Combine(Root, name);
    }

    public void Start(string program, string[] arguments, params (string Name, string Value)[] environment)
    {
        var start = new ProcessStartInfo(program, arguments)
        {
            UseShellExecute = false,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        start.WorkingDirectory = Root;
        foreach (var (name, value) in environment)
            start.Environment[name] = value;
        var process = Process.Start(start)!;
        processes.Add(process);
        process.OutputDataReceived += (_, line) => lines.Enqueue(line.Data);
        process.ErrorDataReceived += (_, line) => lines.Enqueue(line.Data);
        process.BeginOutputReadLine();
        process.BeginErrorReadLine();
    }

    /// <summary>Waits until the log matches the pattern, and returns the match.</summary>
    public async Task<string> WaitForLogAsync(string pattern)
    {
        var wanted = new Regex(pattern, RegexOptions.None, Patience);
        await Attempt.UntilAsync(() => wanted.IsMatch(Log) || processes[^1].HasExited, () => Log);
        Assert.True(wanted.IsMatch(Log), Log);
        return wanted.Match(Log).Value;
    }

    public void Dispose()
    {
        foreach (var process in Enumerable.Reverse(processes))
        {
            process.Kill(entireProcessTree: true);
            process.WaitForExit();
            process.Dispose();
        }

        Directory.Delete(Root, recursive: true);
    }
}
