using System.Diagnostics.Metrics;

namespace Dcron.Node.Telemetry;

/// <summary>Reports the certificate's remaining lifetime, as operator-supplied ones need manual renewal.</summary>
internal sealed class CertificateMeter : IDisposable
{
    private readonly Meter meter = new("Dcron.Trust");

    public CertificateMeter(NodeTrust trust, TimeProvider clock) =>
        meter.CreateObservableGauge(
            "dcron.certificate.remaining",
            () => (CertificateChains.ValidUntil(trust.Certificate) - clock.GetUtcNow()).TotalSeconds,
            "s",
            "Time until the node's certificate expires."
        );

    public void Dispose() => meter.Dispose();
}
