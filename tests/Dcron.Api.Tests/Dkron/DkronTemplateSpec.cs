using Dcron.Application.Webhooks;

namespace Dcron.Api.Tests.Dkron;

public sealed class DkronTemplateSpec
{
    [Theory]
    [InlineData("t0ken\n{{ .JobName }}\n{{.Success}}", "t0ken\n<JobName \"ü\">\n<Success \"ü\">")]
    [InlineData("{\"a\": \"{{ js .Output }}\"}", "{\"a\": \"\\u003COutput \\u0022\\u00FC\\u0022\\u003E\"}")]
    [InlineData("q={{ .Output | urlquery }}", "q=%3COutput%20%22%C3%BC%22%3E")]
    [InlineData("plain } { text", "plain } { text")]
    public void Substitutes_and_escapes_template_fields(string template, string text) =>
        Assert.Equal(text, DkronTemplate.Parse(template).Render(name => $"<{name} \"ü\">"));

    [Theory]
    [InlineData("{{ .Jobname }}")]
    [InlineData("{{ if .Success }}x{{ end }}")]
    [InlineData("{{ .JobName")]
    public void Rejects_unknown_fields_and_unsupported_syntax(string template) =>
        Assert.Contains("JobName", Assert.Throws<FormatException>(() => DkronTemplate.Parse(template)).Message);
}
