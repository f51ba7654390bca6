namespace Dcron.Runners.Policy;

/// <summary>A file that a job names and the node reads with its own account, such as a certificate or a key.</summary>
/// <param name="Description">The file's description in messages.</param>
/// <param name="IsCredential">Whether the file authenticates the job, so that <c>allow.folders</c> applies. False for a
/// CA file.</param>
public sealed record JobFile(string Description, string Path, bool IsCredential)
{
    /// <summary>The size limit, which is several times the size of a Linux distribution's CA bundle.</summary>
    public const int MaxBytes = 4 << 20;

    public static (JobFile? Ca, JobFile? Certificate, JobFile? Key) FromTls(HttpTls tls) =>
        (
            tls.CaFile is null ? null : new JobFile("the CA file", tls.CaFile, IsCredential: false),
            tls.CertificateFile is null
                ? null
                : new JobFile("the client certificate", tls.CertificateFile, IsCredential: true),
            tls.KeyFile is null ? null : new JobFile("the key", tls.KeyFile, IsCredential: true)
        );

    public static JobFile FromField(ConnectorWork work, string field) =>
        new($"work.{field}", work.Fields[field], IsCredential: field != "tls.caFile");

    public static IEnumerable<JobFile> GetReferencedFiles(WorkSpec work) =>
        work switch
        {
            HttpWork { Tls: { CaFile: null, CertificateFile: null, KeyFile: null } } => [],
            HttpWork http when FromTls(http.Tls) is var (ca, cert, key) => new[] { ca, cert, key }.OfType<JobFile>(),
            ConnectorWork connector => connector.FileFields().Select(field => FromField(connector, field)),
            _ => [],
        };
}
