namespace Hhs.Replicas;

/// <summary>A node or peer through which a handle reaches the other objects on its device that have the same permissions.</summary>
internal interface IPermissionsHost
{
    /// <summary>The objects on this device that have permissions.</summary>
    ProtectedObjects Protected { get; }
}
