namespace Dcron.Core.Nodes;

/// <summary>The storage format of a cluster. It only rises, and a release refuses a store whose format is newer than
/// its own.</summary>
public enum StoreFormat
{
    /// <summary>Release 0.1.0.</summary>
    V1 = 1,

    /// <summary>Release 0.2.0: compressed journal entries and packed history.</summary>
    V2 = 2,

    /// <summary>Release 0.3.0: any manifest, event or enum value that release 0.2.0 cannot read.</summary>
    V3 = 3,

    /// <summary>Release 0.4.0: a SQLite history that is keyed by due time. Other stores never have this
    /// format.</summary>
    V4 = 4,

    /// <summary>Release 0.5.0: any data that release 0.4.0 cannot read. It does not imply the layout of
    /// <see cref="V4"/>.</summary>
    V5 = 5,
}
