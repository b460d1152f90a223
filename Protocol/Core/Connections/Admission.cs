namespace ActorUdp.Protocol;

/// <summary>Which new messages could be sent at once. Only for these, a producer wakes the owner of a connection.</summary>
internal enum Admission
{
    /// <summary>None. The owner is awake, or an acknowledgement, a flow control limit or a timer will wake it.</summary>
    Nothing,

    /// <summary>Control messages, which may exceed the congestion window and the pace.</summary>
    Control,

    /// <summary>Messages on any lane within its flow control limit.</summary>
    Anything,
}
