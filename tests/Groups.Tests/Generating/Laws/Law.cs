namespace Hhs.Groups.Tests;

/// <summary>Ends a history at the first broken promise.</summary>
internal static class Law
{
    public static void Require([System.Diagnostics.CodeAnalysis.DoesNotReturnIf(false)] bool holds, string law, string violation)
    {
        if (!holds) throw new InvalidOperationException($"{law}: {violation}");
    }
}
