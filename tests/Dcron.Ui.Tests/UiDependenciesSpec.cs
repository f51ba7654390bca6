using System.Reflection.Metadata;
using System.Reflection.PortableExecutable;

namespace Dcron.Ui.Tests;

public sealed class UiDependenciesSpec
{
    private static readonly string[] Allowed =
    [
        "Dcron.Api.SignIn.",
        "Dcron.Api.Authentication.",
        "Dcron.Api.Http.NeedsAttribute",
        "Dcron.Api.Http.IAccessRequirement",
        "Dcron.Api.Http.AccessRequirements",
    ];

    [Fact]
    public void The_UI_uses_the_API_for_sign_in_and_route_metadata_only()
    {
        using var assembly = new PEReader(File.OpenRead(typeof(DcronUi).Assembly.Location));
        var metadata = assembly.GetMetadataReader();

        var used = metadata
            .TypeReferences.Select(metadata.GetTypeReference)
            .Select(type => $"{metadata.GetString(type.Namespace)}.{metadata.GetString(type.Name)}")
            .Where(name => name.StartsWith("Dcron.Api.", StringComparison.Ordinal))
            .ToList();

        Assert.Contains("Dcron.Api.Http.NeedsAttribute", used);
        Assert.All(used, name => Assert.Contains(Allowed, prefix => name.StartsWith(prefix, StringComparison.Ordinal)));
    }
}
