using System.Text.Json;
using Dcron.Api.SignIn;

namespace Dcron.Api.Tests.SignIn;

public sealed class ClaimSetSpec
{
    [Theory]
    [InlineData("""{"groups": ["a b", 7, null, {}]}""", "groups", "a b|7")]
    [InlineData("""{"realm_access": {"roles": ["a", "b"]}}""", "realm_access.roles", "a|b")]
    [InlineData("""{"realm_access": "a"}""", "realm_access.roles", "")]
    [InlineData("""{"https://example.org/roles": "a"}""", "https://example.org/roles", "a")]
    [InlineData("""{"scope": "a  b"}""", "scope", "a|b")]
    [InlineData("""{"email": "a@example.org", "email_verified": true}""", "email", "a@example.org")]
    [InlineData("""{"email": "a@example.org", "email_verified": false}""", "email", "")]
    [InlineData("""{"email": "a@example.org"}""", "email", "")]
    public void Finds_the_values_of_a_claim(string document, string claim, string values) =>
        Assert.Equal(values, string.Join('|', new ClaimSet(JsonElement.Parse(document)).GetValues(claim)));
}
