namespace Dcron.Core.Yaml;

/// <summary>A node's position in a job document, where that affects how a plain scalar is read.</summary>
internal enum YamlNodeContext
{
    Other,

    InputList,

    InputItem,

    /// <summary>The default of a text, date or choice input: it stays as written.</summary>
    TextInputDefault,

    /// <summary>A number input's default: kept as written if decimal, otherwise converted to decimal.</summary>
    NumberInputDefault,
}
