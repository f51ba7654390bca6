using System.CodeDom.Compiler;
using System.Reflection;
using Dcron.Actors.Wire;
using Google.Protobuf;

namespace Dcron.Actors.Tests.Wire;

/// <summary>Detects two kinds of wrong mapping that Mapperly generates without a build error.</summary>
public sealed class WireMapperSpec
{
    private static readonly ILookup<bool, (string Name, Type From, Type To)> MethodsByIsGenerated = (
        from method in typeof(WireMapper).GetMethods(BindingFlags.Static | BindingFlags.Public | BindingFlags.NonPublic)
        where method.GetParameters().Length > 0
        select method
    ).ToLookup(
        method => method.IsDefined(typeof(GeneratedCodeAttribute)),
        method => (method.Name, method.GetParameters()[0].ParameterType, method.ReturnType)
    );

    [Fact]
    public void Mapperly_generates_no_duplicate_of_a_hand_written_mapping()
    {
        var implied = MethodsByIsGenerated[true]
            .Where(method => method.Name.StartsWith("MapTo", StringComparison.Ordinal))
            .ToList();
        var declared = MethodsByIsGenerated[true]
            .Except(implied)
            .Where(method => method.Name != "MapFieldsByName")
            .Select(method => (method.From, method.To));
        var byHand = MethodsByIsGenerated[false].Select(method => (method.From, method.To)).Except(declared);

        Assert.NotEmpty(implied);
        Assert.All(implied.IntersectBy(byHand, method => (method.From, method.To)), method =>
            Assert.Fail(
                $"Mapperly ignored the mapping from {method.From} to {method.To}. Add an overload with the nullability of the member, as in Elements.cs."
            )
        );
    }

    [Fact]
    public void Generates_no_reader_that_treats_an_absent_field_as_zero() =>
        Assert.All(
            MethodsByIsGenerated[true]
                .Where(method => method.Name != "MapFieldsByName" && method.From.IsAssignableTo(typeof(IMessage))),
            method =>
                Assert.False(
                    ((IMessage)Activator.CreateInstance(method.From)!)
                        .Descriptor.ToProto()
                        .Field.Any(field => field.Proto3Optional),
                    $"{method.From} has an optional field. Read it by hand, or with a Plain method whose result is corrected."
                )
        );
}
