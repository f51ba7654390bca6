using Dcron.HttpHandlers;
using Dcron.Node.Hocon;

namespace Dcron.Node.Certificates;

/// <summary>A <see cref="JoinProtocol"/> client. It sends nothing until the server is verified.</summary>
internal sealed class SignerClient : IDisposable
{
    private readonly string address;
    private readonly HttpClient http;
    private string? certificateError;

    /// <param name="address">As host:port.</param>
    /// <param name="validateCertificate">Returns why the server's certificate is rejected, as a clause, or null to
    /// accept it.</param>
    public SignerClient(string address, Func<X509Certificate2, string?> validateCertificate, TimeSpan timeout)
    {
        this.address = address;
        var handler = new SocketsHttpHandler
        {
            UseProxy = false,
            AllowAutoRedirect = false,
            ConnectCallback = (_, cancel) => ConnectAsync(cancel),
        };
        handler.SslOptions.CertificateChainPolicy = new X509ChainPolicy
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            RevocationMode = X509RevocationMode.NoCheck,
            DisableCertificateDownloads = true,
        };
        handler.SslOptions.RemoteCertificateValidationCallback = (_, shown, _, _) =>
        {
            certificateError = shown is X509Certificate2 certificate
                ? validateCertificate(certificate)
                : "it presented no certificate";
            return certificateError is null;
        };
        http = new HttpClient(new ConnectionResetHandler(handler))
        {
            BaseAddress = new Uri($"https://{JoinProtocol.TlsServerName}"),
            Timeout = timeout,
        };
    }

    /// <summary>The local address of the last connection.</summary>
    public IPAddress? LocalAddress { get; private set; }

    /// <exception cref="StartException">Its code is <see cref="NodeExitCode.Refused"/> if the request certainly had no
    /// effect.</exception>
    public async Task<T> PostAsync<T>(string path, object request, CancellationToken cancel)
    {
        try
        {
            using var response = await http.PostAsJsonAsync(path, request, JoinProtocol.JsonOptions, cancel);
            if (response.IsSuccessStatusCode)
                return await response.Content.ReadFromJsonAsync<T>(JoinProtocol.JsonOptions, cancel)
                    ?? throw new JsonException();
            var detail = (await response.Content.ReadFromJsonAsync<Refusal>(JoinProtocol.JsonOptions, cancel))?.Detail;
            var code = (int)response.StatusCode < 500 ? NodeExitCode.Refused : NodeExitCode.Unreachable;
            throw new StartException(code, $"{address} responded: {detail}");
        }
        catch (HttpRequestException e) when (certificateError is not null)
        {
            var message =
                $"{address} could not be verified: {certificateError}. Nothing was sent to it; check the address.";
            throw new StartException(NodeExitCode.Refused, message, e);
        }
        catch (HttpRequestException e) when (e.HttpRequestError == HttpRequestError.SecureConnectionError)
        {
            const string remedy =
                "Check that this is the dcron.http.port of a node that was started with its node.conf.";
            throw CreateUnreachableException($"does not respond over HTTPS. {remedy}", e);
        }
        catch (HttpRequestException e)
        {
            const string remedy = "Check that dcrond is running there and that this is its dcron.http.port.";
            throw CreateUnreachableException(
                $"is unreachable: {e.GetBaseException().Message.TrimEnd('.')}. {remedy}",
                e
            );
        }
        catch (OperationCanceledException e) when (!cancel.IsCancellationRequested)
        {
            const string remedy = "Check whether a firewall blocks that port.";
            throw CreateUnreachableException($"did not respond within {http.Timeout.TotalSeconds:0} s. {remedy}", e);
        }
        catch (JsonException e)
        {
            const string why = "sent a response that this release of dcrond cannot read. Check that node's log.";
            throw CreateUnreachableException(why, e);
        }
    }

    public void Dispose() => http.Dispose();

    private StartException CreateUnreachableException(string why, Exception cause) =>
        new(NodeExitCode.Unreachable, $"{address} {why}", cause);

    private async ValueTask<Stream> ConnectAsync(CancellationToken cancel)
    {
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            var endpoint = NodeAddress.Parse(address) ?? throw new IOException("expected host:port");
            await socket.ConnectAsync(endpoint, cancel);
            var local = ((IPEndPoint)socket.LocalEndPoint!).Address;
            LocalAddress = local.IsIPv4MappedToIPv6 ? local.MapToIPv4() : local;
            return new NetworkStream(socket, ownsSocket: true);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    private sealed record Refusal(string Detail);
}
