using System.Collections.Concurrent;
using System.Collections.Specialized;
using System.Net;

namespace Dcron.Fixtures;

/// <summary>Records the webhook requests that it receives on loopback.</summary>
internal sealed class WebhookReceiver : IDisposable
{
    private readonly HttpListener listener = new();

    public WebhookReceiver()
    {
        Address = $"http://127.0.0.1:{FreePorts.Next()}/";
        listener.Prefixes.Add(Address);
        listener.Start();
        _ = ReceiveAsync();
    }

    public string Address { get; }

    /// <summary>Status codes for the next requests. The default is 200.</summary>
    public ConcurrentQueue<int> StatusCodes { get; } = [];

    /// <summary>The bodies of accepted requests, each prefixed with its <c>X-From</c> header.</summary>
    public ConcurrentQueue<string> Received { get; } = [];

    /// <summary>The headers of the last request.</summary>
    public NameValueCollection Headers { get; private set; } = [];

    public void Dispose() => listener.Close();

    private async Task ReceiveAsync()
    {
        while (listener.IsListening)
        {
            try
            {
                var context = await listener.GetContextAsync();
                using var reader = new StreamReader(context.Request.InputStream);
                var text = $"{context.Request.Headers["X-From"]} {await reader.ReadToEndAsync()}";
                Headers = context.Request.Headers;
                context.Response.StatusCode = StatusCodes.TryDequeue(out var status) ? status : 200;
                if (context.Response.StatusCode == 200)
                    Received.Enqueue(text);
                context.Response.Close();
            }
            catch (Exception e) when (e is HttpListenerException or ObjectDisposedException or IOException)
            {
                // The node was killed, or the test is over.
            }
        }
    }
}
