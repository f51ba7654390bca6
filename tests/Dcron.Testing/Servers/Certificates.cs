using System.Diagnostics;

namespace Dcron.Testing.Servers;

/// <summary>A CA and a server certificate for 127.0.0.1, created by openssl in a temporary directory.</summary>
public sealed class Certificates : IDisposable
{
    private readonly DirectoryInfo folder = Directory.CreateTempSubdirectory("etcd-tls-");

    private Certificates() { }

    public string Ca => PathOf("ca.pem");
    public string ServerCertificate => PathOf("server.pem");
    public string ServerKey => PathOf("server.key");

    public static async Task<Certificates> CreateAsync()
    {
        var made = new Certificates();
        var names = made.PathOf("names");
        await File.WriteAllTextAsync(names, "subjectAltName=IP:127.0.0.1\nextendedKeyUsage=serverAuth,clientAuth\n");
        await made.OpensslAsync(
            "req",
            "-x509",
            "-newkey",
            "rsa:2048",
            "-nodes",
            "-days",
            "2",
            "-subj",
            "/CN=test authority",
            "-keyout",
            "ca.key",
            "-out",
            "ca.pem"
        );
        await made.OpensslAsync(
            "req",
            "-newkey",
            "rsa:2048",
            "-nodes",
            "-subj",
            "/CN=127.0.0.1",
            "-keyout",
            "server.key",
            "-out",
            "server.csr"
        );
        await made.OpensslAsync(
            "x509",
            "-req",
            "-in",
            "server.csr",
            "-CA",
            "ca.pem",
            "-CAkey",
            "ca.key",
            "-CAcreateserial",
            "-days",
            "2",
            "-extfile",
            names,
            "-out",
            "server.pem"
        );
        return made;
    }

    /// <summary>Creates a client certificate signed by an intermediate CA. The certificate file contains
    /// both.</summary>
    public async Task<(string Certificate, string Key)> CreateClientCertificateAsync()
    {
        await File.WriteAllTextAsync(PathOf("may-sign"), "basicConstraints=critical,CA:TRUE\n");
        await File.WriteAllTextAsync(PathOf("client-names"), "extendedKeyUsage=clientAuth\n");
        await OpensslAsync(
            "req",
            "-newkey",
            "rsa:2048",
            "-nodes",
            "-subj",
            "/CN=test intermediate",
            "-keyout",
            "between.key",
            "-out",
            "between.csr"
        );
        await OpensslAsync(
            "x509",
            "-req",
            "-in",
            "between.csr",
            "-CA",
            "ca.pem",
            "-CAkey",
            "ca.key",
            "-CAcreateserial",
            "-days",
            "2",
            "-extfile",
            "may-sign",
            "-out",
            "between.pem"
        );
        await OpensslAsync(
            "req",
            "-newkey",
            "rsa:2048",
            "-nodes",
            "-subj",
            "/CN=client",
            "-keyout",
            "client.key",
            "-out",
            "client.csr"
        );
        await OpensslAsync(
            "x509",
            "-req",
            "-in",
            "client.csr",
            "-CA",
            "between.pem",
            "-CAkey",
            "between.key",
            "-CAcreateserial",
            "-days",
            "2",
            "-extfile",
            "client-names",
            "-out",
            "client.pem"
        );
        await File.AppendAllTextAsync(PathOf("client.pem"), await File.ReadAllTextAsync(PathOf("between.pem")));
        return (PathOf("client.pem"), PathOf("client.key"));
    }

    public void Dispose() => folder.Delete(recursive: true);

    private string PathOf(string file) => Path.Combine(folder.FullName, file);

    private async Task OpensslAsync(params string[] arguments)
    {
        using var openssl = Process.Start(
            new ProcessStartInfo("openssl", arguments)
            {
                WorkingDirectory = folder.FullName,
                RedirectStandardError = true,
                UseShellExecute = false,
            }
        ) ?? throw new InvalidOperationException("openssl did not start.");
        var errors = await openssl.StandardError.ReadToEndAsync();
        await openssl.WaitForExitAsync();
        if (openssl.ExitCode != 0)
            throw new InvalidOperationException($"openssl {string.Join(' ', arguments)} failed: {errors}");
    }
}
