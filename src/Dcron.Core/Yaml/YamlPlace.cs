namespace Dcron.Core.Yaml;

/// <summary>A node's position in a job document, where that affects how a plain scalar is read.</summary>
internal enum YamlPlace
{
    Other,

    /// <summary>The list <c>inputs</c>.</summary>
    Inputs,

    /// <summary>An item of that list.</summary>
    Input,

    /// <summary>The default of a text, date or choice input: it stays as written.</summary>
    TextDefault,

    /// <summary>
    /// The default of a number input: it stays as written if it is a decimal number, and is converted to one otherwise.
    /// </summary>
    NumberDefault,
}
