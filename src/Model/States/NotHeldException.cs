using System.Runtime.Serialization;

namespace Hhs.Model.Parts;

/// <summary>Thrown when a read needs data outside a partial copy. The data may exist in the full object, so it is not reported as absent.</summary>
[Serializable]
public sealed class NotHeldException : InvalidOperationException, ISerializable
{
    /// <summary>Creates the exception.</summary>
    /// <param name="what">The message, which names the requested data and the extent of the partial copy.</param>
    public NotHeldException(string what) : base(what)
    {
    }

    private NotHeldException(SerializationInfo info, StreamingContext context) : base(ExceptionText.Read(info), ExceptionText.ReadInner(info)) =>
        ExceptionText.RestoreStackTrace(info, this);

    void ISerializable.GetObjectData(SerializationInfo info, StreamingContext context) => ExceptionText.Write(info, this, base.Message);
}
