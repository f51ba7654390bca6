using System.Diagnostics.Metrics;
using Dcron.Actors.Trust;
using Dcron.Core.Trust;

namespace Dcron.Node.Telemetry;

/// <summary>How long the node's certificate is still good: one of its own is renewed only by somebody who is reminded.</summary>
internal sealed class CertificateMeter : IDisposable
{
    private readonly Meter meter = new("Dcron.Trust");

    public CertificateMeter(NodeTrust trust, TimeProvider clock) => meter.CreateObservableGauge(
        "dcron.certificate.remaining", () => (Chains.EndOf(trust.Certificate) - clock.GetUtcNow()).TotalSeconds, "s",
        "Time until the node's certificate expires.");

    public void Dispose() => meter.Dispose();
}
