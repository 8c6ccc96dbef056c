using Hhs.Actors.Settings;

namespace Hhs.Hosting;

/// <summary>Options of the host's node.</summary>
public sealed class HhsOptions
{
    private static readonly HhsSettings Defaults = new();

    /// <summary>The node's settings, which are immutable. Change them with <c>options.Settings = options.Settings with { ... }</c>.</summary>
    public HhsSettings Settings { get; set; } = Defaults;

    internal bool HasDefaultSettings => ReferenceEquals(Settings, Defaults);

    /// <summary>Whether the options were read before the app's actor system existed, and so lack its HOCON.</summary>
    internal bool IsPreliminary { get; set; }
}
