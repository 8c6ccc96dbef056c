using Hhs.Actors.Node;
using Hhs.Actors.Objects;

namespace Hhs.Replicas;

/// <summary>Checks that an object that already has a name is protected as the call that opens the name asks.</summary>
/// <remarks>Permissions are fixed at creation. An app that adds them to its code later must not go on with an object that anybody can write.</remarks>
internal static class ExistingPermissions
{
    /// <summary>Throws if the object lacks a protection that a new object would get. An object that has not arrived yet is not checked.</summary>
    /// <param name="name">The local name.</param>
    /// <param name="found">The object that has the name.</param>
    /// <param name="wanted">The create payload that the call would use for a new object.</param>
    /// <param name="isJoined">True if the object came by an invitation. Its creator has then chosen the permissions object and the permissions' names.</param>
    /// <param name="cancel">Cancels the wait.</param>
    public static async Task RequireAsync(string name, ObjectHandle found, Literal.Map wanted, bool isJoined, CancellationToken cancel)
    {
        if (!HasPermissions(wanted) || found.TypeId.Length == 0) return;
        var existing = await found.AskAsync<Literal.Map>(new ObjectMessages.GetCreatePayload(), null, cancel).ConfigureAwait(false);
        if (FindDifference(existing, wanted, isJoined) is not { } difference) return;
        throw HhsException.Invalid($"'{name}' exists already, and {difference}. An object's permissions cannot be changed: "
            + "create one under a new name and copy the contents, or open this one without asking for permissions");
    }

    /// <summary>Returns true if a create payload refers to a permissions object, or is that of a space with its own permissions.</summary>
    public static bool HasPermissions(Literal.Map create) => create.Has(Reference) || create.Has("capabilities");

    private static string? FindDifference(Literal.Map existing, Literal.Map wanted, bool isJoined)
    {
        if (!HasPermissions(existing)) return "has no permissions, so anybody with its id can write";
        if (!isJoined && existing.Text(Reference) != wanted.Text(Reference)) return "another permissions object governs it";
        // Another type has other operations. For example, a page's list can be a record that a C# app has created.
        if (existing.Text("type") != wanted.Text("type")) return null;
        var required = RequirementsOf(existing);
        foreach (var (operation, value) in RequirementsOf(wanted).Entries)
        {
            if (value is not Literal.String { Value: var permission }) continue;
            bool isRequired = isJoined ? required.Has(operation) : required.Text(operation) == permission;
            if (!isRequired) return $"its operation '{Reject.Excerpt(operation)}' does not need the permission '{Reject.Excerpt(permission)}'";
        }
        return null;
    }

    private static Literal.Map RequirementsOf(Literal.Map create) => (create["capRequirements"] ?? create["requires"]) as Literal.Map ?? Literal.Map.Empty;

    private const string Reference = "capabilityRef";
}
