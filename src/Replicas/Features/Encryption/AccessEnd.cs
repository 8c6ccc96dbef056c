namespace Hhs.Replicas;

/// <summary>Describes how a device's access to a private object ended.</summary>
/// <param name="Cause">The cause.</param>
/// <param name="By">The user who ended the access.</param>
/// <param name="OnlyHere">
/// The number of this device's changes that the removal invalidated. This device still shows them, but all other devices ignore them.
/// </param>
internal sealed record AccessEnd(AccessEnd.Causes Cause, KeyId By, int OnlyHere)
{
    /// <summary>The reasons why access can end.</summary>
    public enum Causes
    {
        /// <summary>The device's user was removed from the object.</summary>
        PersonRemoved,

        /// <summary>The device's user revoked this device.</summary>
        DeviceRemoved,

        /// <summary>The device joined with an invitation, while another member concurrently revoked that invitation.</summary>
        InvitationClosed,

        /// <summary>The entry that added the user was undone, or its author had lost the permission to add members.</summary>
        EntranceVoid,
    }

    /// <summary>The refusal for a write by the removed device.</summary>
    public Reject Refusal => new(RejectCode.InvalidOperation, $"this device may not write: {Text()}");

    /// <summary>Adds a hint to a validation error: this device has lost its access. That is the likely cause of the error.</summary>
    public Reject Explained(Reject refusal) => refusal with { Detail = $"{refusal.Detail}; {Text()}" };

    /// <summary>Returns a sentence that explains the removal to the user.</summary>
    /// <param name="by">A display name for <see cref="By"/>, or null to show the first characters of the key id.</param>
    public string Text(string? by = null)
    {
        by ??= By.ToString()[..ShortLength];
        return Cause switch
        {
            Causes.PersonRemoved => $"you were removed, by {by}",
            Causes.DeviceRemoved => "this device was removed, by your recovery phrase",
            Causes.InvitationClosed => $"you were removed, by {by}: your invitation was revoked while you used it",
            _ => $"you were removed, by {by}: the change that added you is now ignored",
        };
    }

    private const int ShortLength = 8;
}
