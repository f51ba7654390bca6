namespace Dcron.SystemTests.Ui;

/// <summary>Holds back a page's messages to the server, so that a test can act before the server responds.</summary>
internal static class SlowConnection
{
    private const string HoldScript = """
        selector => {
          const [send, held] = [WebSocket.prototype.send, []];
          WebSocket.prototype.send = function (data) {
            if (document.querySelector(selector)) held.push([this, data.slice(0)]); else send.call(this, data);
          };
          window.release = () => { WebSocket.prototype.send = send; for (const [socket, data] of held) socket.send(data); };
        }
        """;

    public static Task HoldMessagesAsync(this UiPage page, string whileShown) =>
        page.Page.EvaluateAsync(HoldScript, whileShown);

    public static Task ReleaseMessagesAsync(this UiPage page) => page.Page.EvaluateAsync("release()");
}
