using Hhs.Actors.Settings;

namespace Hhs.Hosting;

/// <summary>Options of the host's node.</summary>
public sealed class HhsOptions
{
    /// <summary>The node's settings, which are immutable. Change them with <c>options.Settings = options.Settings with { ... }</c>.</summary>
    public HhsSettings Settings { get; set; } = new();
}
