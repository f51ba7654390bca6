namespace Dcron.Runners.Secrets;

/// <summary>The secrets to mask in an attempt's output and reason.</summary>
/// <param name="UnmaskedSecretsNotice">Text appended to the output that lists the secrets too short to mask.</param>
internal sealed record Masking(byte[][] EncodedSecrets, string UnmaskedSecretsNotice)
{
    public static Masking Create(byte[][] forms, IReadOnlyDictionary<string, string> secrets) =>
        new(
            forms,
            string.Concat(
                from secret in secrets
                where secret.Value.Length < SecretForms.MinMaskableLength
                select $"\n{OutputNotes.SecretNotMaskedPrefix}{secret.Key}' has fewer than {SecretForms.MinMaskableLength} characters, and is not masked]\n"
            )
        );
}
