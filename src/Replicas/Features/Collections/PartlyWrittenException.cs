using System.Globalization;
using System.Runtime.Serialization;
using Hhs.Actors.Node;

namespace Hhs.Actors.Collections;

/// <summary>The exception that is thrown when a call with many items fails after it has written some of them, as when the disk fills up.</summary>
/// <remarks><see cref="HhsException.Why"/> is the reason why the other items were not written.</remarks>
[Serializable]
public sealed class PartlyWrittenException : HhsException
{
    internal PartlyWrittenException(Reject why, string message, IReadOnlyList<int> written)
        : base(why, message, written.Select(index => index.ToString(CultureInfo.InvariantCulture)))
    {
    }

    private PartlyWrittenException(SerializationInfo info, StreamingContext context) : base(info, context)
    {
    }

    /// <summary>The positions, among the items that you passed, of exactly those that the call has written. They are in ascending order.</summary>
    public IReadOnlyList<int> WrittenIndexes => [.. Properties.Select(index => int.Parse(index!, CultureInfo.InvariantCulture))];
}
