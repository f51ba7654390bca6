namespace Dcron.Actors.Wire;

/// <summary>Configures Akka to serialize only the registered types, for remoting and the journal.</summary>
public static class DcronSerialization
{
    private const string StrictSettingsResourceName = "Dcron.Actors.Wire.serialization.conf";

    /// <summary>The strict settings and the binding of every registered type. Must override all other configuration, so
    /// that nothing can loosen it.</summary>
    public static Config BuildConfig()
    {
        var text = new StringBuilder(ReadStrictSettings()).AppendLine("akka.actor.serialization-bindings {");
        foreach (var row in WireTable.WireTypes)
            text.AppendLine($"  \"{GetVersionlessTypeName(row.Type)}\" = dcron");
        return ConfigurationFactory.ParseString(text.AppendLine("}").ToString());
    }

    private static string ReadStrictSettings()
    {
        using var stream = typeof(DcronSerialization).Assembly.GetManifestResourceStream(StrictSettingsResourceName)
            ?? throw new InvalidOperationException(
                $"{StrictSettingsResourceName} is missing from the program; the build is incomplete."
            );
        using var reader = new StreamReader(stream);
        return reader.ReadToEnd();
    }

    /// <summary>Omits the assembly version, so that the name is the same in every build.</summary>
    private static string GetVersionlessTypeName(Type type)
    {
        var assembly = type.Assembly.GetName().Name;
        if (!type.IsGenericType)
            return $"{type.FullName}, {assembly}";
        var arguments = string.Join(",", type.GetGenericArguments().Select(a => $"[{GetVersionlessTypeName(a)}]"));
        return $"{type.GetGenericTypeDefinition().FullName}[{arguments}], {assembly}";
    }
}
