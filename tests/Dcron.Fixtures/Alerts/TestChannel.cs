using Dcron.Application.Alerts;
using Dcron.Application.Alerts.Channels;
using Dcron.Core.Alerts;
using Dcron.Core.Primitives;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Dcron.Fixtures;

/// <summary>Sends alerts through the first channel of a configuration, with a fake clock. Asserts that no delivery
/// receipt contains "hush", a word that is in every test secret.</summary>
internal sealed class TestChannel : IDisposable
{
    public static readonly Alert Failed = new(AlertKind.Failed, "load", FakeClient.Now, "exit code 3")
    {
        Output = "disk full",
    };

    private readonly AlertSettings settings;
    private readonly HttpSender http;
    private readonly OAuthTokenProvider tokens;

    public TestChannel(params string[] files)
    {
        using var loading = new TestConfigLoader().WithConfig("single.conf");
        foreach (var (i, text) in files.Index())
            loading.WithFile($"{i}.conf", text);
        settings = loading.Load().Alerts;
        http = new HttpSender(Clock);
        tokens = new OAuthTokenProvider(Clock);
    }

    public FakeTimeProvider Clock { get; } = new(FakeClient.Now);

    public static IEnumerable<Alert> Failures(int count) =>
        Enumerable.Range(0, count).Select(i => Failed with { Subject = $"job{i}", Cause = $"code {i}" });

    public async Task<DeliveryResult> SendAsync(params Alert[] alerts)
    {
        var sender = new AlertSender(settings, http, tokens, Clock, NullLogger<AlertSender>.Instance)
        {
            ClusterName = "prod",
            PublicUrl = new Uri("https://example.org/cron"),
            DigestGenerator = (_, _) => throw new NotSupportedException(),
        };
        var delivery = new Delivery("d1", settings.Policy.Channels[0].Name, "", FakeClient.Now)
        {
            Title = AlertFormatter.FormatTitle(alerts, 0),
        };
        var receipt = await sender
            .SendAsync(new AlertMessage(delivery, [.. alerts]), default)
            .WaitAsync(Until.Patience, TimeProvider.System);
        Assert.DoesNotContain("hush", receipt.Detail);
        return receipt;
    }

    public void Dispose()
    {
        http.Dispose();
        tokens.Dispose();
    }
}
