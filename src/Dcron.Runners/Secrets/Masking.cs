namespace Dcron.Runners.Secrets;

/// <summary>The secrets to mask in an attempt's output and reason.</summary>
/// <param name="Notice">Text appended to the output that lists the secrets too short to mask.</param>
internal sealed record Masking(byte[][] Forms, string Notice)
{
    public static Masking Create(byte[][] forms, IReadOnlyDictionary<string, string> secrets) =>
        new(
            forms,
            string.Concat(
                from secret in secrets
                where secret.Value.Length < SecretForms.MinLength
                select $"\n{OutputNotes.NotMasked}{secret.Key}' has fewer than {SecretForms.MinLength} characters, and is not masked]\n"
            )
        );
}
