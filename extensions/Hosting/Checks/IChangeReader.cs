using Hhs.Replicas;

namespace Hhs.Hosting;

/// <summary>Converts the writes to one kind of collection into the argument of the app's check. All collections of a family share one reader.</summary>
internal interface IChangeReader
{
    /// <summary>The type of the argument, such as <c>Change&lt;Card&gt;</c>.</summary>
    Type ChangeType { get; }

    /// <summary>See <see cref="CheckOptions.OncePerWrite"/>.</summary>
    bool IsOncePerWrite => false;

    /// <summary>Returns the preview for one object.</summary>
    IWritePreview CreatePreview();

    /// <summary>Converts a change of the preview. Returns null on success, and otherwise the reason for refusing the change. Any thread may call it.</summary>
    string? Read(IProposedChange proposed, string name, string userId, out object? change);

    /// <summary>Returns a converted change that also lists the approved changes of other items in the same write.</summary>
    object WithPending(object change, IEnumerable<object> approved) => change;
}
