using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Dcron.Actors.Tests.Simulation.Crontabs;
using Dcron.Actors.Wire;
using Dcron.Core.Findings;
using Dcron.Core.Nodes;
using Dcron.Core.Primitives;

namespace Dcron.Actors.Tests.Simulation.Alerting;

public sealed class FourHundredDaysSpec
{
    [Fact, SystemTest]
    public void Reboots_deployments_and_renewals_leave_no_alert_and_no_growing_state()
    {
        using var world = new CrontabWorld();
        var health = world.Health = new HealthObserver(world.Now);
        var machine = world.AddMachine("a", CreateLines(0));
        world.AddMachine("b");
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=a", key, HashAlgorithmName.SHA256);
        var issuedAt = world.Now;
        List<int> sizes = [];
        for (var day = 1; day <= 400; day++)
        {
            // Every second renewal is late enough for an alert.
            if (day % 150 is 60 or 140)
                issuedAt = world.Now;
            using var certificate = request.CreateSelfSigned(issuedAt, issuedAt.AddDays(100));
            machine.Profile = new(day, NodeProblems.None, NodeProblems.None)
            {
                CertificateProblem = Expiries.CheckCertificate("the certificate", certificate, world.Now),
            };
            if (day % 10 == 3)
                machine.WriteCrontab(CreateLines(day));
            world.Run(10, step: 1);
            if (day % 20 == 7)
            {
                machine.LosePower();
                world.Run(15, step: 1);
                machine.Start();
            }

            if (day % 50 == 9)
                world.FailOver(written: true);
            // Enough incidents to fill the bounded alert history within 100 days.
            foreach (var line in machine.Lines.Skip(1))
                world.CommandOverrides[line.IdOn("a")] = day % 2 == 1 ? "fail" : "work";
            world.Run(200, step: 2);
            if (day % 100 == 0)
                sizes.Add(MeasureState(health));
            world.Now = CrontabWorld.Origin.AddDays(day);
        }

        Assert.Empty(health.Firing);
        Assert.Empty(AlertingSimulationSpec.GetUnresolved(world));
        Assert.Equal([AlertKind.Failed, AlertKind.Degraded], health.Raised.Select(alert => alert.Kind).Distinct());
        Assert.Equal(2, health.Raised.Count(alert => alert.Kind == AlertKind.Degraded));
        Assert.InRange(sizes[^1], 1, sizes[0]);
    }

    private static int MeasureState(HealthObserver health) => health.StoredState.ToProto().CalculateSize();

    // Each deployment replaces the daily lines with new jobs.
    private static Line[] CreateLines(int day) =>
        [
            new("server", "@reboot", "hang"),
            .. Enumerable
                .Range(0, 12)
                .Select(i => new Line($"line{i:00}-{day:000}", $"{i % 3 * 20} {1 + (i / 6)} 10 * * *")
                {
                    IsOnce = i % 2 == 0,
                }),
        ];
}
