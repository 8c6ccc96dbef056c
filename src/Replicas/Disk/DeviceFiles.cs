namespace Hhs.Replicas;

/// <summary>The paths of the files in a device's folder, which is the folder of an app's <c>HhsPeer</c>.</summary>
internal sealed class DeviceFiles(string folder)
{
    /// <summary>The name of the SQLite store. It differs from a node's, so that no release takes the folder for a node's.</summary>
    public const string DatabaseName = "device.db";

    /// <summary>The name of the file that locks the folder, and makes earlier releases refuse it. Until the migration, it is their store.</summary>
    public const string MarkerName = "store.hhs";

    /// <summary>The name of the file in which earlier releases stored the pieces of attachments.</summary>
    public const string OldPiecesName = "attachments.hhs";

    public string Folder => folder;

    public string Database => Path.Join(folder, DatabaseName);

    public string Marker => Path.Join(folder, MarkerName);

    /// <summary>The database while a migration writes it.</summary>
    public string Draft => Database + ".migrating";

    /// <summary>The new database while a repair writes it.</summary>
    public string RepairDraft => Database + ".repairing";

    /// <summary>The complete result of a repair, until it replaces the database.</summary>
    public string Repaired => Database + ".repaired";

    /// <summary>The database that a repair has replaced.</summary>
    public string DamagedDatabase => Database + ".damaged";

    public string OldPieces => Path.Join(folder, OldPiecesName);

    /// <summary>The copy that a migration keeps of a damaged old store.</summary>
    public string DamagedCopy => Marker + ".damaged";

    /// <summary>Whether the folder has a device's store, in either format, and no store of a node.</summary>
    /// <remarks>Earlier releases let a node start in a device's folder, and such a node must keep working.</remarks>
    public bool IsOnlyStore => (File.Exists(Marker) || File.Exists(Database)) && !File.Exists(Path.Join(folder, KeyFile.NodeStore));
}
