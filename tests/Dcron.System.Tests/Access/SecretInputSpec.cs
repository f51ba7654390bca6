using System.Text.Json;

namespace Dcron.SystemTests.Access;

[Collection(AuthenticatedCollection.Name)]
public sealed class SecretInputSpec(AuthenticatedCluster cluster)
{
    private const string SecretValue = "sesame-4711";

    [Fact]
    public async Task The_command_receives_a_secret_input_that_not_even_an_administrator_can_read()
    {
        var work = new { kind = "shell", command = "echo \"$DCRON_INPUT_PIN has ${#DCRON_INPUT_PIN} characters\"" };
        var inputs = new[] { new { name = "pin", kind = "secret" } };
        await cluster.SendAsAdminAsync(
            "PUT /api/jobs/vault",
            JsonSerializer.Serialize(
                new
                {
                    schedule = "@manually",
                    work,
                    inputs,
                }
            )
        );

        var id = (
            await cluster.SendAsAdminAsync("POST /api/jobs/vault/run", $$"""{"inputs": {"pin": "{{SecretValue}}"} }""")
        )
            .GetProperty("executionId")
            .GetString();

        await Until.TrueAsync("the output is recorded", async () =>
        {
            var run = await cluster.SendAsAdminAsync($"GET /api/executions/{id}");
            Assert.DoesNotContain(SecretValue, run.GetRawText(), StringComparison.Ordinal);
            return run.GetRawText().Contains("*** has 11 characters", StringComparison.Ordinal);
        });
        foreach (
            var path in new[]
            {
                "/api/jobs/vault",
                "/api/jobs/vault/executions",
                "/v1/jobs/vault/executions",
                "/api/audit",
            }
        )
            Assert.DoesNotContain(
                SecretValue,
                (await cluster.SendAsAdminAsync($"GET {path}")).GetRawText(),
                StringComparison.Ordinal
            );
    }
}
